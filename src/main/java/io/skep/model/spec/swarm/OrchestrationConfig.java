package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** How many tasks a slot keeps as history. */
@DockerJson
public record OrchestrationConfig(@Nullable Long taskHistoryRetentionLimit) {}
