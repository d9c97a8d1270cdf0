/** The limits on what clients may request; see {@code docs/reference/limits.md}. */
@NullMarked
package io.skep.model.limit;

import org.jspecify.annotations.NullMarked;
