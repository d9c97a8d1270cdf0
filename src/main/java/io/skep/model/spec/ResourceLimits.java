package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;

/** A task's resource limits: billionths of a CPU, bytes of memory, and number of processes. */
@DockerJson
public record ResourceLimits(
    @JsonProperty("NanoCPUs") @OmitZero long nanoCpus,
    @OmitZero long memoryBytes,
    @OmitZero long pids) {}
