package io.skep.model.spec.container;

import io.skep.model.json.DockerJson;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The seccomp mode and, for mode {@code custom}, the profile in base64. */
@DockerJson
public record SeccompOptions(@Nullable String mode, @Nullable String profile) {
  /** Skips line breaks as Go does. Throws IllegalArgumentException for invalid base64. */
  public byte[] decodedProfile() {
    return Base64.getDecoder().decode(profile == null ? "" : profile.replaceAll("[\r\n]", ""));
  }
}
