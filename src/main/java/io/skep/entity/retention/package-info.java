/** The events with which history retention records that it empties or archives old events. */
@NullMarked
package io.skep.entity.retention;

import org.jspecify.annotations.NullMarked;
