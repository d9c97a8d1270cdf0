/** Connects this node to the others: sessions, gossip and tunnels to engines. */
@NullMarked
package io.skep.daemon.peers;

import org.jspecify.annotations.NullMarked;
