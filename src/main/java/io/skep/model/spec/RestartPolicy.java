package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** When and how often a task is replaced; times in nanoseconds. */
@DockerJson
public record RestartPolicy(
    @Nullable String condition,
    @Nullable Long delay,
    @Nullable Long maxAttempts,
    @Nullable Long window) {}
