package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.node.DiscreteResource;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.NamedResource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps Container Device Interface devices ({@code vendor.com/class=name}) to generic resources. */
final class CdiDevices {
  private CdiDevices() {}

  /**
   * Returns the CDI devices in the engine's {@code /info}, each once. Vendors list a device under
   * several names, so this skips {@code all}, and non-numeric names in a class with numeric ones.
   */
  static List<GenericResource> discovered(JsonNode info) {
    Map<String, SortedSet<String>> names = new TreeMap<>();
    for (JsonNode device : info.path("DiscoveredDevices")) {
      String[] id = device.path("ID").asText().split("=", 2);
      if (device.path("Source").asText().equals("cdi") && id.length == 2 && !id[1].equals("all")) {
        names.computeIfAbsent(id[0], kind -> new TreeSet<>()).add(id[1]);
      }
    }
    return names.entrySet().stream()
        .flatMap(
            kind ->
                kind.getValue().stream()
                    .filter(
                        name ->
                            isNumber(name)
                                || kind.getValue().stream().noneMatch(CdiDevices::isNumber))
                    .map(name -> new GenericResource(new NamedResource(kind.getKey(), name), null)))
        .toList();
  }

  private static boolean isNumber(String name) {
    return name.matches("\\d+(:\\d+)?");
  }

  /** Returns the declared resources, plus the discovered devices of kinds that are not declared. */
  static List<GenericResource> mergeDiscovered(List<GenericResource> declared, JsonNode info) {
    Set<String> kinds = declared.stream().map(CdiDevices::kind).collect(Collectors.toSet());
    return Stream.concat(
            declared.stream(),
            discovered(info).stream().filter(each -> !kinds.contains(kind(each))))
        .toList();
  }

  private static String kind(GenericResource resource) {
    NamedResource named = resource.namedResourceSpec();
    DiscreteResource counted = resource.discreteResourceSpec();
    String kind = named != null ? named.kind() : counted != null ? counted.kind() : null;
    return kind == null ? "" : kind;
  }

  /** Adds the CDI devices among a task's assigned resources to its {@code HostConfig}. */
  static void addDeviceRequest(List<GenericResource> assigned, ObjectNode hostConfig) {
    for (GenericResource resource : assigned) {
      NamedResource named = resource.namedResourceSpec();
      if (named != null && kind(resource).contains("/")) {
        addDeviceRequest(named.kind() + "=" + named.value(), hostConfig);
      }
    }
  }

  static void addDeviceRequest(String qualifiedName, ObjectNode hostConfig) {
    hostConfig
        .withArrayProperty("DeviceRequests")
        .addObject()
        .put("Driver", "cdi")
        .putArray("DeviceIDs")
        .add(qualifiedName);
  }
}
