package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.fault.SpecFaults;
import org.jspecify.annotations.Nullable;

/** A Windows credential spec: from a config, a file or the registry. */
@DockerJson
public record CredentialSpec(
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String config,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String file,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String registry) {
  /** Returns the form that Swarm stores, where fields that are not set are empty. */
  CredentialSpec normalized() {
    return new CredentialSpec(
        SpecFaults.orEmpty(config), SpecFaults.orEmpty(file), SpecFaults.orEmpty(registry));
  }
}
