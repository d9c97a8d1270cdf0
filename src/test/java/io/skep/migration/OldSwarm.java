package io.skep.migration;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds a Docker Swarm with the manager m1 and the workers w1 and w2, and plans its import. */
final class OldSwarm {
  static final ImportScope.WholeSwarm WHOLE = new ImportScope.WholeSwarm(List.of("/mnt/nfs"));
  static final ImportScope HOST_BY_HOST = new ImportScope.HostByHost(Set.of(), Set.of());

  final Inventory source = swarm("m1", "w1", "w2");

  static Inventory swarm(String... hosts) {
    return new Inventory(
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new ArrayList<>(Stream.of(hosts).map(host -> node(host, false)).toList()),
        Map.of("n1", "back", "n2", "front"),
        new TreeMap<>());
  }

  static Inventory.Node node(String host, boolean down) {
    String manager = host.startsWith("m") ? host + ":2377" : "";
    return new Inventory.Node("id" + host, host, down, Map.of(), "active", manager, "linux", null);
  }

  /**
   * Adds a service with one replica in the network back.
   *
   * @param container fields of its container, with single quotes
   * @param tasks the newest first, each as {@code SLOT@HOST:STATE}
   */
  void add(String name, String image, String container, String... tasks) {
    addWith(name, image, container, "{}", tasks);
  }

  /** The same with further fields of the service. */
  void addWith(String name, String image, String container, String more, String... tasks) {
    String json =
        ("{'Name':'%s','Mode':{'Replicated':{'Replicas':1}},'TaskTemplate':{'Networks':[{'Target':'n1'}],"
                + "'ContainerSpec':{'Image':'%s'%s}}}")
            .formatted(name, image, container.isEmpty() ? "" : "," + container);
    try {
      JsonMapper mapper = new JsonMapper();
      ObjectNode spec = (ObjectNode) mapper.readTree(json.replace('\'', '"'));
      ObjectNode further = (ObjectNode) mapper.readTree(more.replace('\'', '"'));
      spec.withObject("/TaskTemplate").setAll(further.withObject("/TaskTemplate"));
      further.remove("TaskTemplate");
      spec.setAll(further);
      source
          .services()
          .put(
              name,
              new Inventory.Service(
                  "s" + name,
                  SpecJson.read(spec, ServiceSpec.class),
                  List.of(),
                  Stream.of(tasks).map(OldSwarm::task).toList()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String volume(String name) {
    return "'Mounts':[{'Type':'%s','Source':'%s','Target':'/data'}]"
        .formatted(name.startsWith("/") ? "bind" : "volume", name);
  }

  static String replicas(int count) {
    return "{'Mode':{'Replicated':{'Replicas':%d}}}".formatted(count);
  }

  private static Inventory.Task task(String text) {
    String[] parts = text.split("[@:]", -1);
    return new Inventory.Task(
        Long.parseLong(parts[0]),
        parts[1].isEmpty() ? "" : "id" + parts[1],
        parts[2],
        parts[2].matches("running|pending"),
        !parts[2].matches("pending|rejected"),
        null);
  }

  ImportStep step(String service, Inventory target, ImportScope scope, FoundData found) {
    return new ImportPlan(source, target, Set.of(), scope)
        .steps(found).stream()
            .filter(step -> step.name().equals(service))
            .findFirst()
            .orElseThrow();
  }

  /** Returns the spec with which a service is created when the whole swarm moves. */
  ServiceSpec copy(String service) {
    return created(step(service, swarm("m1", "w1", "w2"), WHOLE, FoundData.EMPTY));
  }

  static ServiceSpec created(ImportStep step) {
    return ((ImportStep.CreateService) step.work()).spec();
  }
}
