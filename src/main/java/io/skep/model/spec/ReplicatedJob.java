package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** The mode of a replicated job: a number of tasks that run to completion. */
@DockerJson
public record ReplicatedJob(@Nullable Long maxConcurrent, @Nullable Long totalCompletions) {}
