package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.files.TextFile;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The logins of {@code docker login}, from Docker's configuration and its credential helpers. */
public final class RegistryLogins {
  private static final String HUB = "https://index.docker.io/v1/";

  private final Shell shell;
  private final Consumer<String> warn;
  private final JsonNode config;
  private final JsonNode ofEnvironment;

  RegistryLogins(Shell shell, Consumer<String> warn) throws IOException {
    this.shell = shell;
    this.warn = warn;
    String home = shell.variables().getOrDefault("HOME", System.getProperty("user.home"));
    String directory = shell.variable("DOCKER_CONFIG");
    Path file =
        shell.resolve(directory.isEmpty() ? home + "/.docker" : directory).resolve("config.json");
    config = parse(Files.exists(file) ? TextFile.read(file) : "", file.toString());
    ofEnvironment = parse(shell.variable("DOCKER_AUTH_CONFIG"), "DOCKER_AUTH_CONFIG");
  }

  /** Returns the value of {@code X-Registry-Auth} for each image whose registry has a login. */
  ObjectNode of(JsonNode model) throws IOException {
    return of(
        model
            .path("services")
            .valueStream()
            .filter(service -> service.has("image"))
            .map(service -> service.path("image").asText()));
  }

  /** The same for these images, with the logins of this command's user. */
  public static ObjectNode of(Stream<String> images, Consumer<String> warn) throws IOException {
    return new RegistryLogins(Shell.current(), warn).of(images);
  }

  private ObjectNode of(Stream<String> names) throws IOException {
    Map<String, List<String>> images =
        names.collect(
            Collectors.groupingBy(RegistryLogins::registry, TreeMap::new, Collectors.toList()));
    ObjectNode headers = ApiClient.JSON.createObjectNode();
    for (Map.Entry<String, List<String>> registry : images.entrySet()) {
      ObjectNode login = login(registry.getKey());
      if (login.isEmpty()) {
        warn.accept(
            "no login for "
                + host(registry.getKey())
                + "; run docker login if its images are private");
      } else {
        String header =
            Base64.getUrlEncoder()
                .encodeToString(
                    ApiClient.JSON.writeValueAsBytes(
                        login.put("serveraddress", registry.getKey())));
        registry.getValue().forEach(image -> headers.put(image, header));
      }
    }
    return headers;
  }

  private ObjectNode login(String registry) throws IOException {
    ObjectNode login = stored(ofEnvironment.path("auths"), registry);
    if (!login.isEmpty()) {
      return login;
    }
    String store =
        config.path("credHelpers").path(registry).asText(config.path("credsStore").asText(""));
    return store.isEmpty()
        ? stored(config.path("auths"), registry)
        : asked("docker-credential-" + store, registry);
  }

  private static ObjectNode stored(JsonNode auths, String registry) throws IOException {
    JsonNode entry =
        auths.has(registry)
            ? auths.path(registry)
            : auths
                .propertyStream()
                .filter(each -> host(each.getKey()).equals(host(registry)))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(ApiClient.JSON.missingNode());
    ObjectNode login = ApiClient.JSON.createObjectNode();
    Stream.of("username", "password", "identitytoken", "registrytoken")
        .filter(entry::hasNonNull)
        .forEach(key -> login.put(key, entry.path(key).asText()));
    String auth = entry.path("auth").asText("");
    if (auth.isEmpty()) {
      return login;
    }
    String damaged =
        "the login for " + registry + " is damaged (expected: USER:PASSWORD in base64)";
    try {
      String[] parts = new String(Base64.getMimeDecoder().decode(auth), UTF_8).split(":", 2);
      if (parts.length < 2) {
        throw new IOException(damaged);
      }
      return login.put("username", parts[0]).put("password", parts[1]);
    } catch (IllegalArgumentException e) {
      throw new IOException(damaged, e);
    }
  }

  private ObjectNode asked(String program, String registry) throws IOException {
    String path =
        shell
            .find(program)
            .orElseThrow(
                () ->
                    new IOException(
                        program + ", which Docker's config.json names, is not on the PATH"));
    ToolOutput output = shell.run(List.of(path, "get"), registry);
    ObjectNode login = ApiClient.JSON.createObjectNode();
    if (!output.succeeded()) {
      if (output.text().contains("credentials not found")) {
        return login;
      }
      throw new IOException(
          program
              + " failed for "
              + registry
              + ": "
              + (output.text().strip() + " " + output.failure()).strip());
    }
    JsonNode answer = parse(output.text(), "the answer of " + program);
    String user = answer.path("Username").asText();
    String secret = answer.path("Secret").asText();
    if (secret.isEmpty()) {
      return login;
    }
    return user.equals("<token>")
        ? login.put("identitytoken", secret)
        : login.put("username", user).put("password", secret);
  }

  private static String registry(String image) {
    String host = ImageName.registry(image);
    return host.isEmpty() ? HUB : host;
  }

  private static String host(String address) {
    return address.replaceFirst("^https?://", "").split("/", 2)[0];
  }

  private static JsonNode parse(String text, String origin) throws IOException {
    try {
      return ApiClient.JSON.readTree(text);
    } catch (JsonProcessingException e) {
      // Its message would quote the text.
      throw new IOException(origin + " is not JSON", e);
    }
  }
}
