/**
 * The swarm's singleton: runs on the manager that Raft has elected, and owns every control loop.
 * {@link io.skep.leader.Duties} lists them.
 */
@NullMarked
package io.skep.leader;

import org.jspecify.annotations.NullMarked;
