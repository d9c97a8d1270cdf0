/**
 * The events that record that history retention erases the content of old events or archives them.
 */
@NullMarked
package io.skep.entity.retention;

import org.jspecify.annotations.NullMarked;
