/** The per-term context that the leader passes to all of its control loops. */
@NullMarked
package io.skep.leader.term;

import org.jspecify.annotations.NullMarked;
