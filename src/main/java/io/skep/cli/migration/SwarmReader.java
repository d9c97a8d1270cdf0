package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.Inventory;
import io.skep.migration.ListedVolume;
import io.skep.migration.ReturnHosts;
import io.skep.migration.RolloutDetector;
import io.skep.migration.compose.SwarmObjects;
import io.skep.model.Immutable;
import io.skep.model.UrlText;
import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads the objects of a Docker Swarm or a Skep swarm through the API, for migration or export. */
final class SwarmReader {
  private SwarmReader() {}

  static SwarmObjects objects(ApiClient api) {
    SortedMap<String, JsonNode> services = byName(api.get("/services"), "/Spec/Name");
    SortedMap<String, JsonNode> networks =
        byName(api.get("/networks?filters=" + UrlText.encode("{\"scope\":[\"swarm\"]}")), "/Name");
    Map<String, String> names = new HashMap<>();
    networks.forEach((name, network) -> names.put(network.path("Id").asText(), name));
    for (JsonNode service : services.values()) {
      for (JsonNode attachment : SwarmObjects.attachments(service.path("Spec"))) {
        names.computeIfAbsent(
            attachment.path("Target").asText(),
            id -> api.get("/networks/" + id + "?scope=swarm").path("Name").asText());
      }
    }
    return new SwarmObjects(
        services,
        networks,
        byName(api.get("/configs"), "/Spec/Name"),
        names,
        services.values().stream().anyMatch(SwarmReader::mountsClusterVolume)
            ? volumes(api)
            : new TreeMap<>());
  }

  private static boolean mountsClusterVolume(JsonNode service) {
    return service
        .at("/Spec/TaskTemplate/ContainerSpec/Mounts")
        .findValuesAsText("Type")
        .contains(ClusterMount.TYPE);
  }

  /** Returns the cluster volumes, with names in place of the ids of their secrets. */
  private static SortedMap<String, JsonNode> volumes(ApiClient api) {
    SortedMap<String, JsonNode> volumes = new TreeMap<>();
    for (JsonNode volume : api.get("/volumes").path("Volumes")) {
      if (volume.hasNonNull("ClusterVolume")) {
        volumes.put(volume.path("Name").asText(), volume);
        for (JsonNode each : volume.at("/ClusterVolume/Spec/Secrets")) {
          ((ObjectNode) each).put("Secret", secretName(api, each.path("Secret").asText()));
        }
      }
    }
    return volumes;
  }

  /** Falls back to the ID, because Swarm lets a secret be removed while a volume needs it. */
  private static String secretName(ApiClient api, String id) {
    return api.get("/secrets?filters=" + UrlText.encode("{\"id\":[\"" + id + "\"]}"))
        .at("/0/Spec/Name")
        .asText(id);
  }

  /** Reads the source of an import, without the migration's temporary service and networks. */
  static Inventory importSource(ApiClient api) {
    RolloutDetector rollouts = new RolloutDetector(api.get("/services"));
    Inventory all = inventory(api, true, tasks(api, rollouts::addRunningTask));
    all.services().replaceAll((_, service) -> rollouts.withRollout(service)); // unfinished updates
    all.services().remove(SecretReader.SERVICE);
    all.networks().keySet().removeIf(ReadySignals::isSignalNetwork);
    return all;
  }

  static Inventory servicesAndNodes(ApiClient api) {
    Map<String, List<Inventory.Task>> tasks = tasks(api);
    return new Inventory(
        mapValues(byName(api.get("/services"), "/Spec/Name"), service -> service(service, tasks)),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        nodes(api),
        Map.of(),
        new TreeMap<>());
  }

  /** Reads the hosts of Skep's tasks and volumes, for migrating back to Docker Swarm. */
  static ReturnHosts.SkepState dataLocations(ApiClient skep) {
    // Read first, so that no transfer of volumes between nodes can finish unnoticed in between.
    Set<String> movingSlots = movingSlots(skep);
    List<ListedVolume> volumes =
        skep.get("/skep/v1/data")
            .path("volumes")
            .valueStream()
            .map(it -> read(it, ListedVolume.class))
            .toList();
    return new ReturnHosts.SkepState(servicesAndNodes(skep), volumes, movingSlots);
  }

  private static Set<String> movingSlots(ApiClient skep) {
    try {
      return skep.get("/skep/v1/moves")
          .path("moves")
          .valueStream()
          .filter(move -> move.path("phase").asText().matches("copying|stopping|switching"))
          .flatMap(move -> move.findValues("slots").stream().flatMap(JsonNode::valueStream))
          .map(JsonNode::asText)
          .collect(Collectors.toSet());
    } catch (CommandFailed _) {
      return Set.of(); // Only a leader lists volume moves, and without a leader none proceeds.
    }
  }

  /** Reads the target of an import. Skips volumes if it can, as they need another permission. */
  static Inventory importTarget(ApiClient api, Inventory source) {
    return inventory(api, !source.volumes().isEmpty(), Map.of());
  }

  private static Inventory inventory(
      ApiClient api, boolean withVolumes, Map<String, List<Inventory.Task>> tasks) {
    SwarmObjects all = objects(api);
    List<Inventory.Node> nodes = nodes(api);
    return new Inventory(
        mapValues(all.services(), service -> service(service, tasks)),
        mapValues(all.networks(), network -> read(network, NetworkRequest.class).spec()),
        mapValues(byName(api.get("/secrets"), "/Spec/Name"), SwarmReader::payload),
        mapValues(
            all.configs(),
            config -> new Inventory.Config(payload(config), config.at("/Spec/Data").asText())),
        nodes,
        all.networkNames(),
        withVolumes ? mapValues(volumes(api), volume -> volume(volume, nodes)) : new TreeMap<>());
  }

  private static Inventory.Volume volume(JsonNode json, List<Inventory.Node> nodes) {
    ObjectNode request = json.deepCopy();
    request.set("DriverOpts", json.get("Options"));
    request.set("ClusterVolumeSpec", json.at("/ClusterVolume/Spec"));
    return new Inventory.Volume(
        read(request, VolumeSpec.class),
        json.at("/ClusterVolume/Info/VolumeID").asText(),
        json.at("/ClusterVolume/PublishStatus").findValuesAsText("NodeID").stream()
            .map(
                id ->
                    nodes.stream()
                        .filter(node -> node.id().equals(id))
                        .map(Inventory.Node::hostname)
                        .findFirst()
                        .orElse(id))
            .toList());
  }

  /** Returns the tasks by service ID, newest first. */
  static Map<String, List<Inventory.Task>> tasks(ApiClient api) {
    return tasks(api, _ -> {});
  }

  private static Map<String, List<Inventory.Task>> tasks(
      ApiClient api, Consumer<JsonNode> onRunning) {
    record Dated(String service, Instant created, Inventory.Task task) {}
    List<Dated> all = new ArrayList<>();
    api.forEach(
        "/tasks",
        json -> {
          if (!json.path("DesiredState").asText().equals("remove")) {
            Instant created = OffsetDateTime.parse(json.path("CreatedAt").asText()).toInstant();
            all.add(new Dated(json.path("ServiceID").asText(), created, task(json)));
            if (json.path("DesiredState").asText().equals("running")
                && json.at("/Status/State").asText().equals("running")) {
              onRunning.accept(json);
            }
          }
        });
    return all.stream()
        .sorted(Comparator.comparing(Dated::created).reversed())
        .collect(
            Collectors.groupingBy(
                Dated::service, Collectors.mapping(Dated::task, Collectors.toList())));
  }

  private static Inventory.Task task(JsonNode json) {
    String state = json.at("/Status/State").asText();
    JsonNode container = json.at("/Status/ContainerStatus");
    boolean ended = state.matches("complete|failed|shutdown|rejected|orphaned|remove");
    boolean started =
        state.matches("running|complete")
            || container.path("PID").asLong() > 0
            || (ended
                && !state.equals("rejected")
                && !container.path("ContainerID").asText().isEmpty());
    // The flags: it should still run; it may have written to its volumes; it was shut down.
    return new Inventory.Task(
        json.path("Slot").asLong(),
        json.path("NodeID").asText(),
        state,
        !ended && !json.path("DesiredState").asText().equals("shutdown"),
        started,
        json.path("DesiredState").asText().equals("shutdown"));
  }

  private static Inventory.Service service(JsonNode json, Map<String, List<Inventory.Task>> tasks) {
    String id = json.path("ID").asText();
    return new Inventory.Service(
        id,
        read(json.path("Spec"), ServiceSpec.class),
        json.at("/Endpoint/Ports").valueStream().map(port -> read(port, PortConfig.class)).toList(),
        tasks.getOrDefault(id, List.of()));
  }

  private static PayloadSpec payload(JsonNode json) {
    return read(json.path("Spec"), PayloadSpec.class);
  }

  static List<Inventory.Node> nodes(ApiClient api) {
    return api.get("/nodes")
        .valueStream()
        .map(SwarmReader::node)
        .sorted(Comparator.comparing(Inventory.Node::hostname))
        .toList();
  }

  private static Inventory.Node node(JsonNode json) {
    Map<String, String> engineLabels = new TreeMap<>();
    json.at("/Description/Engine/Labels")
        .forEachEntry((key, value) -> engineLabels.put(key, value.asText()));
    ConstrainedNode properties =
        new ConstrainedNode(
            json.path("ID").asText(),
            json.at("/Description/Hostname").asText(),
            json.at("/Status/Addr").asText(),
            json.at("/Spec/Role").asText(),
            json.at("/Description/Platform/OS").asText("linux"),
            json.at("/Description/Platform/Architecture").asText(),
            Immutable.sortedOrEmpty(read(json.path("Spec"), NodeSpec.class).labels()),
            engineLabels);
    return new Inventory.Node(
        properties.id(),
        properties.hostname(),
        json.at("/Status/State").asText().equals("down"),
        properties.labels(),
        json.at("/Spec/Availability").asText(),
        json.at("/ManagerStatus/Addr").asText(),
        properties.os(),
        properties);
  }

  static <T extends Record> T read(JsonNode json, Class<T> type) {
    try {
      return SpecJson.read(json, type);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed("the swarm has sent something that is " + e.getMessage());
    }
  }

  private static <T> SortedMap<String, T> mapValues(
      SortedMap<String, JsonNode> objects, Function<JsonNode, T> read) {
    SortedMap<String, T> typed = new TreeMap<>();
    objects.forEach((name, json) -> typed.put(name, read.apply(json)));
    return typed;
  }

  private static SortedMap<String, JsonNode> byName(JsonNode objects, String pointer) {
    SortedMap<String, JsonNode> named = new TreeMap<>();
    objects.forEach(each -> named.put(each.at(pointer).asText(), each));
    return named;
  }
}
