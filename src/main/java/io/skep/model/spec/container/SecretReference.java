package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** A service's reference to a secret. */
@DockerJson
public record SecretReference(
    @Nullable FileTarget file,
    @JsonProperty("SecretID") @JsonInclude @Nullable String secretId,
    @JsonInclude @Nullable String secretName) {}
