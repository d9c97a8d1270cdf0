/** Compares a stack, or an earlier deployment, with the swarm and finds what must change. Pure. */
@NullMarked
package io.skep.orchestrator.deploy.draft;

import org.jspecify.annotations.NullMarked;
