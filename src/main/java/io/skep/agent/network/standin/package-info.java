/**
 * The stand-in, a process that keeps DNS and load balancing current while the Skep daemon is down.
 */
@NullMarked
package io.skep.agent.network.standin;

import org.jspecify.annotations.NullMarked;
