package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.fault.SpecFaults;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** A service's reference to a secret. */
@DockerJson
public record SecretReference(
    @Nullable FileTarget file,
    @JsonProperty("SecretID") @JsonInclude @Nullable String secretId,
    @JsonInclude @Nullable String secretName) {

  /** Returns a copy whose ID is the function's result for the current ID and the name. */
  SecretReference withId(BinaryOperator<String> idMapper) {
    String id = idMapper.apply(SpecFaults.orEmpty(secretId), SpecFaults.orEmpty(secretName));
    return new SecretReference(file, id, secretName);
  }
}
