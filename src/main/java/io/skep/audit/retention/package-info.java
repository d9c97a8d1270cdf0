/** Removes the history that is older than the settings keep. */
@NullMarked
package io.skep.audit.retention;

import org.jspecify.annotations.NullMarked;
