package io.skep.external.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the logins of {@code docker login} from {@code config.json} or credential helpers. */
public final class DockerConfig {
  /** What a credential helper prints if it has no login for a registry. */
  public static final String NOT_FOUND = "credentials not found";

  private static final String DOCKER_HUB_SERVER = "https://index.docker.io/v1/";

  public interface HelperRunner {
    /** Returns the output of {@code PROGRAM get}; empty if it has no login for the server. */
    Optional<String> get(String program, String server) throws IOException;
  }

  private final JsonNode config;

  /** Parses a file's text, which may be empty. {@code origin} names the file in errors. */
  public DockerConfig(String text, String origin) throws IOException {
    config = parse(text, origin);
  }

  /** Returns the server name under which Docker stores the login for an image's registry. */
  public static String server(String image) {
    String host = ImageName.registry(image);
    return host.isEmpty() ? DOCKER_HUB_SERVER : host;
  }

  /** Returns the host and port of a server name, without scheme and path. */
  public static String host(String server) {
    return server.replaceFirst("^https?://", "").split("/", 2)[0];
  }

  /** Returns the value of {@code X-Registry-Auth}; empty if there is no login for this server. */
  public Optional<String> authHeader(String server, HelperRunner helpers) throws IOException {
    String store =
        config.path("credHelpers").path(server).asText(config.path("credsStore").asText(""));
    return store.isEmpty()
        ? inlineAuthHeader(server)
        : encodeHeader(queryHelper(helpers, "docker-credential-" + store, server), server);
  }

  /** Like {@link #authHeader}, but reads only the file's {@code auths}, and runs no helper. */
  public Optional<String> inlineAuthHeader(String server) throws IOException {
    return encodeHeader(readAuthEntry(config.path("auths"), server), server);
  }

  private static Optional<String> encodeHeader(ObjectNode login, String server) throws IOException {
    return login.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Base64.getUrlEncoder()
                .encodeToString(
                    PlainJson.MAPPER.writeValueAsBytes(login.put("serveraddress", server))));
  }

  private static ObjectNode readAuthEntry(JsonNode auths, String server) throws IOException {
    JsonNode entry =
        auths.has(server)
            ? auths.path(server)
            : auths
                .propertyStream()
                .filter(each -> host(each.getKey()).equals(host(server)))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(PlainJson.MAPPER.missingNode());
    ObjectNode login = PlainJson.MAPPER.createObjectNode();
    Stream.of("username", "password", "identitytoken", "registrytoken")
        .filter(entry::hasNonNull)
        .forEach(key -> login.put(key, entry.path(key).asText()));
    String auth = entry.path("auth").asText("");
    if (auth.isEmpty()) {
      return login;
    }
    String errorMessage =
        "the login for " + server + " is damaged (expected: USER:PASSWORD in base64)";
    try {
      String[] parts = new String(Base64.getMimeDecoder().decode(auth), UTF_8).split(":", 2);
      if (parts.length < 2) {
        throw new IOException(errorMessage);
      }
      return login.put("username", parts[0]).put("password", parts[1]);
    } catch (IllegalArgumentException e) {
      throw new IOException(errorMessage, e);
    }
  }

  private static ObjectNode queryHelper(HelperRunner helpers, String program, String server)
      throws IOException {
    JsonNode response = parse(helpers.get(program, server).orElse(""), "the answer of " + program);
    String user = response.path("Username").asText();
    String secret = response.path("Secret").asText("");
    ObjectNode login = PlainJson.MAPPER.createObjectNode();
    if (secret.isEmpty()) {
      return login;
    }
    return user.equals("<token>")
        ? login.put("identitytoken", secret)
        : login.put("username", user).put("password", secret);
  }

  @SuppressWarnings("UnusedException") // the parser's message could quote a password
  private static JsonNode parse(String text, String origin) throws IOException {
    try {
      return PlainJson.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IOException(origin + " is not JSON");
    }
  }
}
