package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.fault.SpecFaults;
import org.jspecify.annotations.Nullable;

/** SELinux labels of a container. */
@DockerJson
public record SelinuxContext(
    boolean disable,
    @JsonInclude @Nullable String user,
    @JsonInclude @Nullable String role,
    @JsonInclude @Nullable String type,
    @JsonInclude @Nullable String level) {
  /** Returns the form that Swarm stores, where fields that are not set are empty. */
  SelinuxContext normalized() {
    return new SelinuxContext(
        disable,
        SpecFaults.orEmpty(user),
        SpecFaults.orEmpty(role),
        SpecFaults.orEmpty(type),
        SpecFaults.orEmpty(level));
  }
}
