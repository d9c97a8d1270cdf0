/**
 * The Raft group of the managers: leader election, membership and the replicated log. It does not
 * depend on events or actors: log entries are opaque bytes for the journal's state machine.
 */
@NullMarked
package io.skep.raft;

import org.jspecify.annotations.NullMarked;
