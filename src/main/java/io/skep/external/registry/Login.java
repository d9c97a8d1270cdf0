package io.skep.external.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.model.json.PlainJson;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The credentials for the registry that the client names as {@code server}. The identity token is a
 * refresh token, which is exchanged for an access token; the registry token is a bearer token,
 * which is sent as it is. Missing fields are empty strings.
 */
public record Login(
    String username, String password, String identityToken, String registryToken, String server) {
  public static final Login NONE = new Login("", "", "", "", "");

  private static final Pattern HOST =
      Pattern.compile("localhost|[\\w-]*+[.:][\\w.:-]++|\\[[\\p{XDigit}:]++](?::\\d++)?");
  private static final Pattern DOCKER_HUB_HOST =
      Pattern.compile("(?:index\\.|registry-1\\.)?docker\\.io|(?:registry\\.)?hub\\.docker\\.com");

  /** Parses {@code X-Registry-Auth}. As in Docker Engine, a malformed value means none. */
  public static Login of(String header) {
    Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    try {
      String text = header.strip().replace('+', '-').replace('/', '_');
      PlainJson.MAPPER
          .readTree(Base64.getUrlDecoder().decode(text))
          .properties()
          .forEach(field -> fields.put(field.getKey(), field.getValue().asText("")));
    } catch (IOException | IllegalArgumentException malformed) {
      return NONE;
    }
    return new Login(
        fields.getOrDefault("username", ""),
        fields.getOrDefault("password", ""),
        fields.getOrDefault("identitytoken", ""),
        fields.getOrDefault("registrytoken", ""),
        fields.getOrDefault("serveraddress", ""));
  }

  /** Whether there are no credentials, as in the header of a client that is not logged in. */
  public boolean isEmpty() {
    return (username + password + identityToken + registryToken).isEmpty();
  }

  /** Whether these may be for the image's registry: they are empty, or name no other host. */
  public boolean isFor(String image) {
    String host = DockerConfig.host(server.toLowerCase(Locale.ROOT));
    return isEmpty()
        || !HOST.matcher(host).matches()
        || normalizeHost(host).equals(normalizeHost(ImageName.registry(image)));
  }

  private static String normalizeHost(String host) {
    String name = host.toLowerCase(Locale.ROOT).replaceFirst(":(?:80|443)$", "");
    return DOCKER_HUB_HOST.matcher(name).matches() ? "" : name;
  }

  public Optional<String> basicAuthHeader() {
    return username.isEmpty() || password.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Basic "
                + Base64.getEncoder().encodeToString((username + ":" + password).getBytes(UTF_8)));
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "login of " + username;
  }
}
