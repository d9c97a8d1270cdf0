package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.fault.SpecFaults;
import org.jspecify.annotations.Nullable;

/** A resource limit of a process. */
@DockerJson
public record Ulimit(
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String name, long hard, long soft) {
  /** Returns the form that Swarm stores, where a missing name is empty. */
  Ulimit normalized() {
    return new Ulimit(SpecFaults.orEmpty(name), hard, soft);
  }
}
