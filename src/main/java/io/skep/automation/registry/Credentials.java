package io.skep.automation.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The credentials for a registry. What is missing is empty.
 *
 * @param identityToken is exchanged for a token, in place of a password
 * @param registryToken is shown to the registry as it is
 */
record Credentials(String username, String password, String identityToken, String registryToken) {
  static final Credentials NONE = new Credentials("", "", "", "");

  /** Reads the value of {@code X-Registry-Auth}. Like the engine, it takes garbage for none. */
  static Credentials of(String header) {
    Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    try {
      String text = header.strip().replace('+', '-').replace('/', '_');
      PlainJson.MAPPER
          .readTree(Base64.getUrlDecoder().decode(text))
          .properties()
          .forEach(field -> fields.put(field.getKey(), field.getValue().asText("")));
    } catch (IOException | IllegalArgumentException garbage) {
      return NONE;
    }
    return new Credentials(
        fields.getOrDefault("username", ""),
        fields.getOrDefault("password", ""),
        fields.getOrDefault("identitytoken", ""),
        fields.getOrDefault("registrytoken", ""));
  }

  /** Returns the value of {@code Authorization} for basic authentication. */
  Optional<String> basic() {
    return username.isEmpty() || password.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Basic "
                + Base64.getEncoder().encodeToString((username + ":" + password).getBytes(UTF_8)));
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "credentials of " + username;
  }
}
