package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.tools.ProcessContext;
import io.skep.cli.tools.ToolOutput;
import io.skep.external.files.TextFile;
import io.skep.external.registry.DockerConfig;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The logins of {@code docker login}, from Docker's configuration and its credential helpers. */
public final class RegistryLogins {
  private final ProcessContext shell;
  private final Consumer<String> warn;
  private final DockerConfig config;
  private final DockerConfig environmentConfig;

  RegistryLogins(ProcessContext shell, Consumer<String> warn) throws IOException {
    this.shell = shell;
    this.warn = warn;
    String home = shell.variables().getOrDefault("HOME", System.getProperty("user.home"));
    String directory = shell.variable("DOCKER_CONFIG");
    Path file =
        shell.resolve(directory.isEmpty() ? home + "/.docker" : directory).resolve("config.json");
    config = new DockerConfig(Files.exists(file) ? TextFile.read(file) : "", file.toString());
    environmentConfig =
        new DockerConfig(shell.variable("DOCKER_AUTH_CONFIG"), "DOCKER_AUTH_CONFIG");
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

  /** Returns {@code X-Registry-Auth} values for these images, with the current user's logins. */
  public static ObjectNode of(Stream<String> images, Consumer<String> warn) throws IOException {
    return new RegistryLogins(ProcessContext.current(), warn).of(images);
  }

  private ObjectNode of(Stream<String> names) throws IOException {
    Map<String, List<String>> images =
        names.collect(
            Collectors.groupingBy(DockerConfig::server, TreeMap::new, Collectors.toList()));
    ObjectNode headers = PlainJson.MAPPER.createObjectNode();
    for (Map.Entry<String, List<String>> registry : images.entrySet()) {
      String server = registry.getKey();
      Optional<String> inlineLogin = environmentConfig.inlineAuthHeader(server);
      Optional<String> login =
          inlineLogin.isPresent()
              ? inlineLogin
              : config.authHeader(server, this::runCredentialHelper);
      if (login.isEmpty()) {
        warn.accept(
            "no login for "
                + DockerConfig.host(server)
                + "; run docker login if its images are private");
      } else {
        registry.getValue().forEach(image -> headers.put(image, login.get()));
      }
    }
    return headers;
  }

  private Optional<String> runCredentialHelper(String program, String server) throws IOException {
    String path =
        shell
            .findOnPath(program)
            .orElseThrow(
                () ->
                    new IOException(
                        program + ", which Docker's config.json names, is not on the PATH"));
    ToolOutput output = shell.run(List.of(path, "get"), server);
    if (output.succeeded()) {
      return Optional.of(output.text());
    }
    if (output.text().contains(DockerConfig.NOT_FOUND)) {
      return Optional.empty();
    }
    throw new IOException(
        program
            + " failed for "
            + server
            + ": "
            + (output.text().strip() + " " + output.failure()).strip());
  }
}
