package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** An encrypted secret, as base64. Events contain secrets only in this form. */
public record Sealed(@JsonValue String base64) {
  @JsonCreator
  public Sealed {}

  @Override
  public String toString() {
    return "<sealed>";
  }
}
