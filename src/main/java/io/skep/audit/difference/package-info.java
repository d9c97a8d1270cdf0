/** Finds what differs between two specs, entry by entry, and words it for people. */
@NullMarked
package io.skep.audit.difference;

import org.jspecify.annotations.NullMarked;
