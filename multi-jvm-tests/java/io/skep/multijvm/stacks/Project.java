package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A folder with a {@code compose.yaml}, the files that it uses, and its {@code checks.yaml}.
 *
 * @param externalNetworks those that the user has to create first
 * @param fixedNetworks those for which the file chooses a subnet
 */
record Project(
    String name,
    List<Service> services,
    List<String> externalNetworks,
    List<String> fixedNetworks,
    List<ProjectCheck> checks) {
  static final Path FOLDER = Path.of("multi-jvm-tests/projects");

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The names of all projects. */
  static List<String> names() {
    return Stack.foldersWith(FOLDER, "compose.yaml");
  }

  static Project read(String name) {
    if (!names().contains(name)) {
      throw new IllegalArgumentException(
          "project: " + name + " (expected: one of " + names() + ")");
    }
    JsonNode file = Stack.yaml(FOLDER.resolve(name, "compose.yaml"));
    List<Service> services =
        file.path("services").properties().stream()
            .map(entry -> new Service(name, entry.getKey(), entry.getValue()))
            .toList();
    List<String> external =
        file.path("networks").properties().stream()
            .filter(entry -> entry.getValue().path("external").asBoolean())
            .map(entry -> entry.getValue().path("name").asText(entry.getKey()))
            .toList();
    List<String> fixed =
        file.path("networks").properties().stream()
            .filter(entry -> entry.getValue().has("ipam"))
            .map(entry -> name + "_" + entry.getKey())
            .toList();
    JsonNode checks = Stack.yaml(FOLDER.resolve(name, "checks.yaml"));
    return new Project(
        name, services, external, fixed, List.of(JSON.convertValue(checks, ProjectCheck[].class)));
  }

  /** How many containers of a service run at rest. In these files, all servers have a restart. */
  static int containersOf(Service service) {
    JsonNode definition = service.definition();
    boolean stays =
        Set.of("always", "unless-stopped").contains(definition.path("restart").asText());
    return stays && !definition.has("profiles") ? definition.at("/deploy/replicas").asInt(1) : 0;
  }

  Service service(String shortName) {
    return new Stack(name, services, List.of()).service(shortName);
  }

  /** All names by which the containers might know each other. */
  Set<String> hostNames() {
    List<String> names = new ArrayList<>();
    for (Service service : services) {
      JsonNode definition = service.definition();
      names.add(service.shortName());
      names.add(definition.path("container_name").asText(name + "-" + service.shortName() + "-1"));
      names.add(definition.path("hostname").asText(service.shortName()));
      definition.path("links").forEach(link -> names.add(link.asText().replaceAll(".*:", "")));
      definition.findValues("aliases").forEach(all -> all.forEach(one -> names.add(one.asText())));
    }
    return new TreeSet<>(names);
  }
}
