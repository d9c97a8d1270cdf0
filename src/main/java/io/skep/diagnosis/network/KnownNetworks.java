package io.skep.diagnosis.network;

import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.protocol.ServingTasks;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lookups in the network state that managers derive from the swarm's state (the view). */
final class KnownNetworks {
  private final SwarmView view;
  private final NetworkUpdate networkState;
  private final Map<String, Peer> nodes = new HashMap<>(); // by ID; a peer is a node
  private final Map<String, OverlayNetwork> networks = new HashMap<>(); // by ID

  KnownNetworks(SwarmView view) {
    this.view = view;
    this.networkState = NetworkFeed.fullState(view);
    networkState.nodes().forEach(node -> nodes.put(node.id(), node));
    networkState.networks().forEach(network -> networks.put(network.id(), network));
  }

  SwarmView view() {
    return view;
  }

  Optional<Peer> node(String id) {
    return Optional.ofNullable(nodes.get(id));
  }

  List<Peer> nodes() {
    return networkState.nodes();
  }

  List<OverlayNetwork> networks(Collection<String> ids) {
    return ids.stream()
        .flatMap(id -> Optional.ofNullable(networks.get(id)).stream())
        .sorted(Comparator.comparing(OverlayNetwork::name))
        .toList();
  }

  Optional<TaskEndpoint> endpoint(String id) {
    return findById(networkState.tasks(), TaskEndpoint::id, id);
  }

  Optional<ServiceEndpoint> service(String id) {
    return findById(networkState.services(), ServiceEndpoint::id, id);
  }

  Optional<ServiceEndpoint> serviceOnMeshPort(String protocol, long port) {
    return networkState.services().stream()
        .filter(
            service ->
                service.ports().stream()
                    .anyMatch(
                        each ->
                            each.publishedPort() == port
                                && protocol.equals(protocolOrTcp(each.protocol()))))
        .findFirst();
  }

  static String protocolOrTcp(@Nullable String protocol) {
    return protocol == null || protocol.isEmpty() ? "tcp" : protocol;
  }

  private static <T> Optional<T> findById(List<T> all, Function<T, String> id, String targetId) {
    return all.stream().filter(each -> id.apply(each).equals(targetId)).findFirst();
  }

  /** The tasks of a service that accept connections. */
  List<TaskEndpoint> readyTasks(String service) {
    List<TaskEndpoint> tasks =
        networkState.tasks().stream().filter(task -> task.service().equals(service)).toList();
    return ServingTasks.select(tasks, this::node).stream()
        .sorted(Comparator.comparing(TaskEndpoint::name))
        .toList();
  }

  String explainNoReadyTask(String service) {
    ServiceId id = new ServiceId(service);
    String name = view.service(id).map(Versioned::value).map(Service::name).orElse(service);
    String reasons =
        view.tasks().values().stream()
            .map(Versioned::value)
            .filter(task -> task.serviceId().equals(id))
            .sorted(Comparator.comparing(Task::createdAt).reversed())
            .limit(3)
            .map(KnownNetworks::describeState)
            .collect(Collectors.joining("; "));
    return name + " has no ready task: " + (reasons.isEmpty() ? "it has no tasks" : reasons);
  }

  static String describeState(Task task) {
    String error = task.status().err() == null ? task.status().message() : task.status().err();
    return "%s.%d is %s (%s)"
        .formatted(
            task.serviceName(),
            task.slot(),
            task.state().toString().toLowerCase(Locale.ROOT),
            error);
  }

  /** Returns a name such as {@code web.1}, without the task ID. */
  static String shortName(TaskEndpoint endpoint) {
    return endpoint.service().isEmpty()
        ? endpoint.name()
        : endpoint.name().substring(0, endpoint.name().lastIndexOf('.'));
  }

  Optional<Task> task(TaskId id) {
    return view.task(id).map(Versioned::value);
  }
}
