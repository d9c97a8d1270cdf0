/** The event-sourced entity of a Swarm config. It holds the config's data only encrypted. */
@NullMarked
package io.skep.entity.config;

import org.jspecify.annotations.NullMarked;
