/**
 * The journal: all events of the swarm in a single order, from which its state is derived.
 *
 * <p>It is a Pekko Persistence plugin. Events are stored either on every manager's disk, replicated
 * with Raft, or in Cassandra. The rest of Skep reads them through {@link io.skep.journal.EventLog}.
 */
@NullMarked
package io.skep.journal;

import org.jspecify.annotations.NullMarked;
