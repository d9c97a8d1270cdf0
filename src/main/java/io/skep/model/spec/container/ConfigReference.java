package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.fault.SpecFaults;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** A service's reference to a config, which is used as a file or by the container runtime. */
@DockerJson
public record ConfigReference(
    @Nullable FileTarget file,
    @Nullable RuntimeTarget runtime,
    @JsonProperty("ConfigID") @JsonInclude @Nullable String configId,
    @JsonInclude @Nullable String configName) {

  /** Returns a copy whose ID is the function's result for the current ID and the name. */
  ConfigReference withId(BinaryOperator<String> idMapper) {
    String id = idMapper.apply(SpecFaults.orEmpty(configId), SpecFaults.orEmpty(configName));
    return new ConfigReference(file, runtime, id, configName);
  }
}
