package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import io.skep.model.spec.node.Resources;
import org.jspecify.annotations.Nullable;

/** Limits and reservations of a task. */
@DockerJson
public record ResourceRequirements(
    @Nullable ResourceLimits limits,
    @Nullable Resources reservations,
    @Nullable Long swapBytes,
    @Nullable Long memorySwappiness) {}
