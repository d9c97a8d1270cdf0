/**
 * The history of the swarm, read from the journal: chains of causes, revisions and the stream of
 * events.
 */
@NullMarked
package io.skep.audit.history;

import org.jspecify.annotations.NullMarked;
