/** Prepares user-supplied values for display: masks credentials and escapes control characters. */
@NullMarked
package io.skep.model.display;

import org.jspecify.annotations.NullMarked;
