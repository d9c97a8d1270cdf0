/** Reads the swarm's history from the event log: event summaries, causes, revisions and filters. */
@NullMarked
package io.skep.audit.history;

import org.jspecify.annotations.NullMarked;
