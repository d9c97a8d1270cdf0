package io.skep.model.spec.swarm;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An external CA for node certificates. Its root is {@code caCert} (PEM), or else the swarm's. */
@DockerJson
public record ExternalCa(
    @JsonInclude @Nullable String protocol,
    @JsonProperty("URL") @JsonInclude @Nullable String url,
    @Nullable Map<String, String> options,
    @JsonProperty("CACert") @JsonInclude @Nullable String caCert) {
  public ExternalCa {
    options = Immutable.sorted(options);
  }

  /** Returns the form that is stored and shown, with defaults filled in. */
  public ExternalCa normalized() {
    return new ExternalCa(
        protocol == null ? "" : protocol.toLowerCase(Locale.ROOT),
        url == null ? "" : url,
        options,
        caCert == null ? "" : caCert);
  }
}
