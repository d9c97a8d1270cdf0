package io.skep.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The decrypted payload of a secret or a config. It is sent only to nodes with a task that needs
 * it, and kept only in memory.
 *
 * @param object the kind and id, as {@code secret|ID}
 * @param templating the template language of the payload, null if it is not a template
 */
public record Payload(String object, String base64, @Nullable String templating) {
  /** Omits the secret data. */
  @Override
  public String toString() {
    return "<payload of " + object + ">";
  }
}
