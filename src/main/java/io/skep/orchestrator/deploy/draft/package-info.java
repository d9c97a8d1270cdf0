/** Pure logic that plans a deployment (a "draft") by comparing a stack with the swarm. */
@NullMarked
package io.skep.orchestrator.deploy.draft;

import org.jspecify.annotations.NullMarked;
