package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** Processor architecture and operating system. */
@DockerJson
public record Platform(@Nullable String architecture, @JsonProperty("OS") @Nullable String os) {}
