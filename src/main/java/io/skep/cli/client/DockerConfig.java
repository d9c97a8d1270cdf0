package io.skep.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.external.files.TextFile;
import io.skep.model.Sha256;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;

/** The directory with the settings and contexts of the user's {@code docker} command. */
public record DockerConfig(Path directory) {
  private static final String CONFIG_FILE = "config.json";
  private static final String CURRENT_CONTEXT_KEY = "currentContext";

  /** A context's endpoint. The directory for ca.pem, cert.pem and key.pem may not exist. */
  record Context(String host, Path certificates, boolean skipsVerification) {}

  /** Uses the directory that DOCKER_CONFIG names, or else {@code ~/.docker}. */
  public static DockerConfig of(Map<String, String> environment) {
    String configured = environment.getOrDefault("DOCKER_CONFIG", "");
    String home = environment.getOrDefault("HOME", "");
    return new DockerConfig(
        configured.isEmpty()
            ? Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".docker")
            : Path.of(configured));
  }

  /**
   * Returns the name set by {@code docker context use}; empty if there is none. Like the docker
   * command, ignores a damaged config.json, unless it may name a context and thus another swarm.
   */
  String currentContext() {
    Path file = directory.resolve(CONFIG_FILE);
    String text = "";
    try {
      text = text(file);
      return parse(file, text).path(CURRENT_CONTEXT_KEY).asText("");
    } catch (IOException e) {
      if (text.contains(CURRENT_CONTEXT_KEY)) {
        throw new CommandFailed(e.getMessage() + "; fix it, or give --context or --host");
      }
      return "";
    }
  }

  Context context(String name) {
    try {
      JsonNode docker = read(contextFile(name)).at("/Endpoints/docker");
      if (docker.path("Host").asText("").isEmpty()) {
        throw new CommandFailed(
            "context: "
                + name
                + " (expected: one that 'docker context ls' lists with an endpoint)");
      }
      return new Context(
          docker.path("Host").asText(),
          directory.resolve("contexts/tls").resolve(id(name)).resolve("docker"),
          docker.path("SkipTLSVerify").asBoolean());
    } catch (IOException e) {
      throw new CommandFailed("context " + name + ": " + e.getMessage());
    }
  }

  Path contextFile(String name) {
    return directory.resolve("contexts/meta").resolve(id(name)).resolve("meta.json");
  }

  public boolean hasContext(String name) {
    return Files.exists(contextFile(name));
  }

  /** Returns the address of a context; throws {@link CommandFailed} if there is none. */
  public String address(String context) {
    return context(context).host();
  }

  private static String id(String name) {
    return HexFormat.of().formatHex(Sha256.of(name));
  }

  /**
   * Fills an empty directory with links to this directory's files, and a copy of config.json with
   * extra HTTP headers. The {@code docker} command and the Docker SDKs send them with each request.
   */
  public void copyTo(Path target, Map<String, String> headers) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.filter(each -> !each.endsWith(CONFIG_FILE)).toList()) {
          Files.createSymbolicLink(target.resolve(file.getFileName()), file.toAbsolutePath());
        }
      }
    }
    ObjectNode settings = read(directory.resolve(CONFIG_FILE));
    headers.forEach(settings.withObject("/HttpHeaders")::put);
    Files.writeString(target.resolve(CONFIG_FILE), settings.toString());
  }

  private static String text(Path file) throws IOException {
    return Files.exists(file) ? TextFile.read(file) : "";
  }

  static ObjectNode read(Path file) throws IOException {
    return parse(file, text(file));
  }

  private static ObjectNode parse(Path file, String text) throws IOException {
    try {
      JsonNode read = PlainJson.MAPPER.readTree(text);
      return read instanceof ObjectNode object ? object : PlainJson.MAPPER.createObjectNode();
    } catch (JsonProcessingException e) {
      throw new IOException(file + " is not JSON: " + e.getOriginalMessage(), e);
    }
  }
}
