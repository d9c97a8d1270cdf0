/** The event-sourced entity of a swarm node: its commands, events and state. */
@NullMarked
package io.skep.entity.node;

import org.jspecify.annotations.NullMarked;
