/** Merges the engine's and the swarm's events into one stream for {@code docker events}. */
@NullMarked
package io.skep.api.event;

import org.jspecify.annotations.NullMarked;
