/**
 * Brings the swarm into its desired state: reconcilers, restarts, updates, the task reaper and the
 * constraint enforcer.
 *
 * <p>A plan is a list of commands, computed as a pure function of the view (the swarm's state) and
 * the time. Planners keep no state, so that a new leader continues where the old one stopped.
 */
@NullMarked
package io.skep.orchestrator;

import org.jspecify.annotations.NullMarked;
