package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** Processor architecture and operating system. */
@DockerJson
public record Platform(@Nullable String architecture, @JsonProperty("OS") @Nullable String os) {
  /** Whether an image for this platform can run on the node. An unset field matches any value. */
  public boolean matches(Platform node) {
    return matches(normalize(architecture), normalize(node.architecture))
        && matches(orEmpty(os), orEmpty(node.os));
  }

  private static boolean matches(String required, String actual) {
    return required.isEmpty() || required.equals(actual);
  }

  /**
   * Returns the placement constraint for an image of this platform. The architectures arm and 386
   * are left out, because nodes report names such as armv7l, and 64-bit nodes run 32-bit images.
   */
  public Platform asConstraint() {
    return orEmpty(architecture).matches("|arm|386") ? new Platform(null, os) : this;
  }

  /** Returns the platform in the form {@code linux/amd64}. */
  public String format() {
    return orEmpty(os) + "/" + normalize(architecture);
  }

  private static String normalize(@Nullable String architecture) {
    return switch (orEmpty(architecture)) {
      case "x86_64" -> "amd64";
      case "aarch64" -> "arm64";
      default -> orEmpty(architecture);
    };
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }
}
