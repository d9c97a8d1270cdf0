package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** A folder with a {@code stack.yaml} and its {@code checks.yaml}. */
record Stack(String name, List<Service> services, List<Check> checks) {
  static final Path FOLDER = Path.of("multi-jvm-tests/stacks");

  /** Those that run in CI and on the installed package. */
  static final List<String> MAIN = List.of("etcd", "postgres", "traefik");

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The names of all stacks. */
  static List<String> names() {
    return foldersWith(FOLDER, "stack.yaml");
  }

  static List<String> foldersWith(Path parent, String file) {
    try (Stream<Path> folders = Files.list(parent)) {
      return folders
          .filter(folder -> Files.exists(folder.resolve(file)))
          .map(folder -> folder.getFileName().toString())
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Stack read(String name) {
    if (!names().contains(name)) {
      throw new IllegalArgumentException("stack: " + name + " (expected: one of " + names() + ")");
    }
    List<Service> services =
        yaml(FOLDER.resolve(name, "stack.yaml")).path("services").properties().stream()
            .map(entry -> new Service(name, entry.getKey(), entry.getValue()))
            .toList();
    return new Stack(
        name,
        services,
        List.of(JSON.convertValue(yaml(FOLDER.resolve(name, "checks.yaml")), Check[].class)));
  }

  static JsonNode yaml(Path file) {
    try {
      // Jackson's own reader does not follow YAML's anchors.
      return JSON.valueToTree(new Yaml().load(Files.readString(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Service service(String shortName) {
    return services.stream()
        .filter(service -> service.shortName().equals(shortName))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(name + " has no service " + shortName));
  }

  void deploy(DockerCli manager, int release) {
    String file = FOLDER.resolve(name, "stack.yaml").toString();
    ProcessBuilder deploy =
        manager.prepare("stack", "deploy", "--resolve-image=never", "-c", file, name);
    deploy.environment().put("RELEASE", Integer.toString(release));
    Ran.of(deploy).orThrow();
  }
}
