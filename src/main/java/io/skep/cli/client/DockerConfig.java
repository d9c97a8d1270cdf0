package io.skep.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;

/** The folder with the settings and the contexts of the user's {@code docker} command. */
public record DockerConfig(Path folder) {
  private static final String SETTINGS = "config.json";

  /**
   * The daemon of a context.
   *
   * @param certificates the folder for ca.pem, cert.pem and key.pem, which may not exist
   */
  record Context(String host, Path certificates, boolean skipsVerification) {}

  /** Returns the folder that DOCKER_CONFIG names, or the one in the user's home. */
  public static DockerConfig of(Map<String, String> environment) {
    String named = environment.getOrDefault("DOCKER_CONFIG", "");
    String home = environment.getOrDefault("HOME", "");
    return new DockerConfig(
        named.isEmpty()
            ? Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".docker")
            : Path.of(named));
  }

  /** Returns the name that {@code docker context use} has chosen; empty if there is none. */
  String currentContext() {
    try {
      return read(folder.resolve(SETTINGS)).path("currentContext").asText("");
    } catch (IOException unreadable) {
      return ""; // The docker command goes on without its settings, too.
    }
  }

  /** Returns a context; throws {@link CommandFailed} if there is none with this name. */
  Context context(String name) {
    Path file = folder.resolve("contexts/meta").resolve(id(name)).resolve("meta.json");
    try {
      JsonNode docker = read(file).at("/Endpoints/docker");
      if (docker.path("Host").asText("").isEmpty()) {
        throw new CommandFailed(
            "context: "
                + name
                + " (expected: one that 'docker context ls' lists with an endpoint)");
      }
      return new Context(
          docker.path("Host").asText(),
          folder.resolve("contexts/tls").resolve(id(name)).resolve("docker"),
          docker.path("SkipTLSVerify").asBoolean());
    } catch (IOException e) {
      throw new CommandFailed("context " + name + ": " + e.getMessage());
    }
  }

  private static String id(String name) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Fills an empty folder with links to these files and a copy of the settings that has more
   * headers. The {@code docker} command and the Docker SDKs send those with each request.
   */
  public void copyTo(Path other, Map<String, String> headers) throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.filter(each -> !each.endsWith(SETTINGS)).toList()) {
          Files.createSymbolicLink(other.resolve(file.getFileName()), file.toAbsolutePath());
        }
      }
    }
    ObjectNode settings = read(folder.resolve(SETTINGS));
    headers.forEach(settings.withObject("/HttpHeaders")::put);
    Files.writeString(other.resolve(SETTINGS), settings.toString());
  }

  private static ObjectNode read(Path file) throws IOException {
    try {
      JsonNode read = ApiClient.JSON.readTree(Files.exists(file) ? TextFile.read(file) : "");
      return read instanceof ObjectNode object ? object : ApiClient.JSON.createObjectNode();
    } catch (JsonProcessingException e) {
      throw new IOException(file + " is not JSON: " + e.getOriginalMessage(), e);
    }
  }
}
