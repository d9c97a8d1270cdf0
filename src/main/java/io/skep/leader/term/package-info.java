/** What the leader passes to all of its control loops, for the duration of one Raft term. */
@NullMarked
package io.skep.leader.term;

import org.jspecify.annotations.NullMarked;
