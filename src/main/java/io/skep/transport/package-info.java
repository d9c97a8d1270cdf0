/**
 * The control port, over which the nodes of a swarm communicate with TLS 1.3: joining, renewing
 * certificates, sessions, and writes that a follower forwards to the leader.
 */
@NullMarked
package io.skep.transport;

import org.jspecify.annotations.NullMarked;
