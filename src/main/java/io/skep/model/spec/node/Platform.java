package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** Processor architecture and operating system. */
@DockerJson
public record Platform(@Nullable String architecture, @JsonProperty("OS") @Nullable String os) {
  /** Whether an image for this platform can run on the node. An unset field matches any value. */
  public boolean suits(Platform node) {
    return suits(usual(architecture), usual(node.architecture))
        && suits(orEmpty(os), orEmpty(node.os));
  }

  private static boolean suits(String wanted, String has) {
    return wanted.isEmpty() || wanted.equals(has);
  }

  /**
   * Returns the placement constraint for an image of this platform. The architectures arm and 386
   * are left out, because nodes report names such as armv7l, and 64-bit nodes run 32-bit images.
   */
  public Platform asConstraint() {
    return orEmpty(architecture).matches("|arm|386") ? new Platform(null, os) : this;
  }

  /** Returns the platform in the form {@code linux/amd64}. */
  public String words() {
    return orEmpty(os) + "/" + usual(architecture);
  }

  private static String usual(@Nullable String architecture) {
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
