package io.skep.diagnosis.network;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskRejection.NoAddressLeft;
import io.skep.model.NodeId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.Endpoints;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds tasks that wait for their networks or run without them, from the managers' state. */
final class TaskFaults {
  private static final String NO_NODE = "-";

  /** A problem shared by several tasks, which are reported together. */
  private record Cause(String node, String problem, String remedy) {}

  private TaskFaults() {}

  static List<NetworkFault> of(SwarmView view) {
    NodeFaults nodes = new NodeFaults(view);
    Map<Cause, Set<String>> tasks = new LinkedHashMap<>();
    view.tasks().values().stream()
        .map(Versioned::value)
        .filter(task -> task.isRunnable() && !task.removed())
        .forEach(
            task ->
                cause(view, nodes, task)
                    .ifPresent(
                        cause ->
                            tasks.computeIfAbsent(cause, key -> new TreeSet<>()).add(name(task))));
    return tasks.entrySet().stream()
        .map(
            each ->
                HostFindings.finding(
                    each.getKey().node(),
                    HostFindings.abbreviate(List.copyOf(each.getValue()))
                        + ": "
                        + each.getKey().problem(),
                    each.getKey().remedy()))
        .sorted(Comparator.comparing(NetworkFault::from).thenComparing(NetworkFault::problem))
        .toList();
  }

  private static Optional<Cause> cause(SwarmView view, NodeFaults nodes, Task task) {
    NodeId id = task.nodeId();
    String node = id == null ? NO_NODE : nodes.nameOrId(id);
    String error = Objects.requireNonNullElse(task.status().err(), "");
    if (error.startsWith(TaskStatus.AWAITS_NETWORKS)) {
      return Optional.of(new Cause(node, error, "see the log of its daemon"));
    }
    if (error.startsWith(NoAddressLeft.MESSAGE_PREFIX)) {
      return Optional.of(new Cause(node, error, "see what uses them: skep explain network NAME"));
    }
    return isOutsideNetworks(view, task)
        ? Optional.of(
            new Cause(
                node,
                "kept from an earlier release, outside the service's networks and published ports",
                "docker service update --force " + HostFindings.shellQuote(task.serviceName())))
        : Optional.empty();
  }

  /** Whether the task runs without the network addresses that a new task would get. */
  private static boolean isOutsideNetworks(SwarmView view, Task task) {
    if (task.state() != TaskState.RUNNING || !task.heldAddresses().isEmpty()) {
      return false;
    }
    // Use the task's own spec, because the service's may be newer during an update.
    SharedObjects shared = view.shared(); // has the networks, and their subnets (addresses)
    EndpointSpec endpoint = task.endpoint();
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    List<NetworkAttachment> networks = task.spec().networks();
    return (ports != null
            && shared.ingress().isPresent()
            && ports.stream().anyMatch(Endpoints::isIngress))
        || (networks != null
            && networks.stream()
                .map(each -> Endpoints.findNetworkId(each.target(), shared))
                .anyMatch(id -> id != null && shared.addresses().of(id).isPresent()));
  }

  private static String name(Task task) {
    return task.slot() == 0 ? task.serviceName() : task.serviceName() + "." + task.slot();
  }
}
