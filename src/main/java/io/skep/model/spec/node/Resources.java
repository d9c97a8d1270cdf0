package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Amounts of resources: billionths of a CPU, bytes of memory, and generic resources. */
@DockerJson
public record Resources(
    @JsonProperty("NanoCPUs") @OmitZero long nanoCpus,
    @OmitZero long memoryBytes,
    @Nullable List<GenericResource> genericResources) {
  public Resources {
    genericResources = Immutable.list(genericResources);
  }
}
