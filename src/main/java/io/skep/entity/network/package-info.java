/**
 * The event-sourced entity for networks. Subnets are not allocated here, but by the in-memory swarm
 * state as it applies the events in log order.
 */
@NullMarked
package io.skep.entity.network;

import org.jspecify.annotations.NullMarked;
