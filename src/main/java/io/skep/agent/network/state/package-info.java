/** What a node knows of the swarm's networks: the leader's state, and the local containers. */
@NullMarked
package io.skep.agent.network.state;

import org.jspecify.annotations.NullMarked;
