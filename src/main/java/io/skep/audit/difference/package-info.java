/** Compares two specs entry by entry, and describes the differences for users. */
@NullMarked
package io.skep.audit.difference;

import org.jspecify.annotations.NullMarked;
