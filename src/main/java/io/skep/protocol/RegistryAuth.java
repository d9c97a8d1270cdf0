package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** Credentials for a registry, in the format of the {@code X-Registry-Auth} header. */
public record RegistryAuth(@JsonValue String encoded) {
  @JsonCreator
  public RegistryAuth {}

  @Override
  public String toString() {
    return "<registry auth>";
  }
}
