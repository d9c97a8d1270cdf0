/** Picks from the log what people did and what failed. */
@NullMarked
package io.skep.audit.timeline;

import org.jspecify.annotations.NullMarked;
