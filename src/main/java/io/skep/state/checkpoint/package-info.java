/** Stores the swarm's state on disk, so that a replay need not start from the first event. */
@NullMarked
package io.skep.state.checkpoint;

import org.jspecify.annotations.NullMarked;
