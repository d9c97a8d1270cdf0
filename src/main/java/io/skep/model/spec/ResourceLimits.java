package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;

/** Upper bounds: CPUs in 1e-9, memory in bytes, processes. */
@DockerJson
public record ResourceLimits(
    @JsonProperty("NanoCPUs") @OmitZero long nanoCpus,
    @OmitZero long memoryBytes,
    @OmitZero long pids) {}
