package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.api.http.Json;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.network.Network;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.service.Service;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.model.stack.StackSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the networks, secrets, configs and volumes that a client may read, with their services. */
final class ResourceUsers {
  private final SwarmView view;
  private final Rights rights;

  /** Maps the ID of a network, secret or config to the services that use it, in name order. */
  private final Map<String, Set<ServiceId>> users = new HashMap<>();

  private final Map<String, Volume> volumes = new TreeMap<>();

  private record Volume(Mount mount, Set<ServiceId> users, Set<NodeId> nodes) {}

  ResourceUsers(SwarmView view, Rights rights) {
    this.view = view;
    this.rights = rights;
    new TreeMap<>(view.serviceNames()).values().forEach(this::indexService);
  }

  private Service service(ServiceId id) {
    return view.service(id).orElseThrow().value();
  }

  private boolean mayRead(ServiceId id) {
    return rights.allows(Overview.readAction(Kind.SERVICE, service(id).spec().labels()));
  }

  private void indexService(ServiceId id) {
    ServiceSpec spec = service(id).spec();
    Optional<TaskSpec> template = Optional.ofNullable(spec.taskTemplate());
    Optional<ContainerSpec> container = template.map(TaskSpec::containerSpec);
    Consumer<@Nullable String> use =
        object -> users.computeIfAbsent(String.valueOf(object), _ -> new LinkedHashSet<>()).add(id);
    orEmpty(template.map(TaskSpec::networks)).forEach(each -> use.accept(each.target()));
    orEmpty(Optional.ofNullable(spec.networks())).forEach(each -> use.accept(each.target()));
    orEmpty(container.map(ContainerSpec::secrets)).forEach(each -> use.accept(each.secretId()));
    orEmpty(container.map(ContainerSpec::configs)).forEach(each -> use.accept(each.configId()));
    // A service with a port in the routing mesh uses the ingress network.
    if (orEmpty(Optional.ofNullable(spec.endpointSpec()).map(EndpointSpec::ports)).stream()
        .anyMatch(port -> !"host".equals(port.publishMode()))) {
      view.shared().networks().entrySet().stream()
          .filter(each -> each.getValue().value().spec().ingress())
          .forEach(each -> use.accept(each.getKey().value()));
    }
    if (mayRead(id)) {
      orEmpty(container.map(ContainerSpec::mounts)).forEach(mount -> indexVolume(id, mount));
    }
  }

  private static <T> List<T> orEmpty(Optional<List<T>> list) {
    return list.orElse(List.of());
  }

  private void indexVolume(ServiceId id, Mount mount) {
    String name = mount.source();
    if (!"volume".equals(mount.type()) || name == null || name.isEmpty()) {
      return;
    }
    Volume volume =
        volumes.computeIfAbsent(
            name, _ -> new Volume(mount, new LinkedHashSet<>(), new TreeSet<>()));
    volume.users().add(id);
    view.tasksOf(id).stream()
        .map(task -> view.task(task).orElseThrow().value())
        .filter(task -> task.runningAt() != null)
        .filter(
            task ->
                orEmpty(Optional.ofNullable(task.spec().containerSpec()).map(ContainerSpec::mounts))
                    .stream()
                    .anyMatch(each -> name.equals(each.source())))
        .flatMap(task -> Stream.ofNullable(task.nodeId()))
        .forEach(volume.nodes()::add);
    // A slot's "home" is the node that holds its local volume.
    view.shared().homes().of(service(id).name()).values().stream()
        .flatMap(slot -> slot.homesOf(List.of(name)).stream())
        .forEach(home -> volume.nodes().add(home.node()));
  }

  ObjectNode json() {
    List<ObjectNode> networks = new ArrayList<>();
    view.shared()
        .networks()
        .forEach((id, entry) -> networkJson(id, entry.value()).ifPresent(networks::add));
    ObjectNode json = Json.object();
    json.putArray("networks").addAll(sortedByName(networks.stream()));
    json.putArray("secrets").addAll(secretsOrConfigsJson(Kind.SECRET, view.shared().secrets()));
    json.putArray("configs").addAll(secretsOrConfigsJson(Kind.CONFIG, view.shared().configs()));
    ArrayNode all = json.putArray("volumes");
    volumes.forEach((name, volume) -> all.add(volumeJson(name, volume)));
    return json;
  }

  private static List<ObjectNode> sortedByName(Stream<ObjectNode> objects) {
    return objects.sorted(Comparator.comparing(each -> each.path("name").asText())).toList();
  }

  private Optional<ObjectNode> networkJson(NetworkId id, Network network) {
    Optional<ObjectNode> found =
        readableJson(
            Kind.NETWORK, id.value(), network.name(), network.spec().labels(), network.createdAt());
    found.ifPresent(
        json -> {
          ArrayNode subnets =
              json.put("driver", Objects.toString(network.spec().driver(), "")).putArray("subnets");
          Optional.ofNullable(view.shared().addresses().networks().get(id))
              .ifPresent(
                  addresses -> {
                    addresses.subnets().forEach(subnet -> subnets.add(subnet.pool().subnet()));
                    addresses.ipv6().forEach(pool -> subnets.add(pool.subnet()));
                  });
        });
    return found;
  }

  private List<ObjectNode> secretsOrConfigsJson(Kind kind, Map<?, Versioned<SealedPayload>> all) {
    return sortedByName(
        all.entrySet().stream()
            .flatMap(
                each -> {
                  SealedPayload payload = each.getValue().value();
                  return readableJson(
                      kind,
                      each.getKey().toString(),
                      payload.name(),
                      payload.spec().labels(),
                      payload.createdAt())
                      .map(json -> kind == Kind.SECRET ? withDriver(json, payload) : json)
                      .stream();
                }));
  }

  private static ObjectNode withDriver(ObjectNode json, SealedPayload secret) {
    LogDriver driver = secret.spec().driver(); // this type is used for any driver
    return driver == null ? json : json.put("driver", driver.name());
  }

  private Optional<ObjectNode> readableJson(
      Kind kind, String id, String name, @Nullable Map<String, String> labels, Instant created) {
    if (!rights.allows(Overview.readAction(kind, labels))) {
      return Optional.empty();
    }
    Set<ServiceId> all = users.getOrDefault(id, Set.of());
    List<ServiceId> readable = all.stream().filter(this::mayRead).toList();
    return Optional.of(
        usageJson(name, labels, readable)
            .put("id", id)
            .put("created", created.toEpochMilli())
            .put("others", all.size() - readable.size())); // services that the client may not read
  }

  private ObjectNode volumeJson(String name, Volume volume) {
    Optional<VolumeOptions> options = Optional.ofNullable(volume.mount().volumeOptions());
    ObjectNode json =
        usageJson(name, options.map(VolumeOptions::labels).orElse(null), volume.users())
            .put(
                "driver",
                options.map(VolumeOptions::driverConfig).map(LogDriver::name).orElse("local"));
    ArrayNode nodes = json.putArray("nodes");
    volume
        .nodes()
        .forEach(
            id ->
                nodes
                    .addObject()
                    .put("id", id.value())
                    .put("name", new DisplayNames(view).node(id)));
    return json;
  }

  private ObjectNode usageJson(
      String name, @Nullable Map<String, String> labels, Collection<ServiceId> ids) {
    ObjectNode json = Json.object().put("name", name);
    Optional.ofNullable(labels)
        .map(all -> all.get(StackSpec.NAMESPACE))
        .ifPresent(stack -> json.put("stack", stack));
    ArrayNode services = json.putArray("users");
    ids.forEach(id -> services.addObject().put("id", id.value()).put("name", service(id).name()));
    return json;
  }
}
