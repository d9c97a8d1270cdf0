/**
 * The swarm's journal in a Cassandra cluster that the operator runs.
 *
 * <p>Events are stored by entity in the tables of pekko-persistence-cassandra. Two more tables
 * define the order of all events and fence off a deposed leader. Raft is only used to elect the
 * leader. See docs/dev/decisions/0009-cassandra-fenced-by-term.md for why this is safe.
 */
@NullMarked
package io.skep.journal.cassandra;

import org.jspecify.annotations.NullMarked;
