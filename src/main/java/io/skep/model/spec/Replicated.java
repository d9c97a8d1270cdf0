package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** The mode of a replicated service: a fixed number of tasks. */
@DockerJson
public record Replicated(@Nullable Long replicas) {}
