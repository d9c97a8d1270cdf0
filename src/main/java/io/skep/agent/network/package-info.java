/**
 * Connects the containers of a node to overlay networks and to the routing mesh, with VXLAN
 * devices, nftables rules and a DNS server.
 */
@NullMarked
package io.skep.agent.network;

import org.jspecify.annotations.NullMarked;
