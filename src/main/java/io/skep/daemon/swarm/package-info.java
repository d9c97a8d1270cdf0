/** This node's swarm membership: joining, leaving, its keys and its connections to managers. */
@NullMarked
package io.skep.daemon.swarm;

import org.jspecify.annotations.NullMarked;
