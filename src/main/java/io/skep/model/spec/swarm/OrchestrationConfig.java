package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** How many finished tasks are retained per slot (replica) of a service. */
@DockerJson
public record OrchestrationConfig(@Nullable Long taskHistoryRetentionLimit) {}
