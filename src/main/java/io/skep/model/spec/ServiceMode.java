package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** The mode of a service; exactly one of the four is set. */
@DockerJson
public record ServiceMode(
    @Nullable Replicated replicated,
    @Nullable Global global,
    @Nullable ReplicatedJob replicatedJob,
    @Nullable GlobalJob globalJob) {}
