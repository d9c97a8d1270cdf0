package io.skep.model.spec.swarm;

import io.skep.model.json.DockerJson;
import io.skep.model.spec.container.LogDriver;
import org.jspecify.annotations.Nullable;

/** Defaults for tasks whose spec does not set them. */
@DockerJson
public record TaskDefaults(@Nullable LogDriver logDriver) {}
