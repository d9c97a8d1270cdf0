/** The limits on what clients may ask for; see {@code docs/reference/limits.md}. */
@NullMarked
package io.skep.model.limit;

import org.jspecify.annotations.NullMarked;
