package io.skep.model.stack;

import io.skep.model.spec.PayloadSpec;
import java.util.Objects;

/** A secret or config of a stack, with its content in Base64. */
public record StackPayload(PayloadSpec spec, String base64) {
  /** Returns its full name, such as {@code shop_password}. */
  public String name() {
    return Objects.requireNonNullElse(spec.name(), "");
  }

  /** Omits the content, which may be secret. */
  @Override
  public String toString() {
    return "StackPayload[" + name() + "]";
  }
}
