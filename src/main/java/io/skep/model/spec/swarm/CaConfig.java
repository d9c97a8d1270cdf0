package io.skep.model.spec.swarm;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Settings of the certificate authority; expiry in nanoseconds. */
@DockerJson
public record CaConfig(
    @OmitZero long nodeCertExpiry,
    @JsonProperty("ExternalCAs") @Nullable List<ExternalCa> externalCas,
    @JsonProperty("SigningCACert") @Nullable String signingCaCert,
    @JsonProperty("SigningCAKey") @Nullable String signingCaKey,
    @OmitZero long forceRotate) {
  public CaConfig {
    externalCas = Immutable.list(externalCas);
  }
}
