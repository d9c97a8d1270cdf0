package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** Spreads tasks evenly over the values of a label. */
@DockerJson
public record SpreadOver(
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String spreadDescriptor) {}
