package io.skep.dispatcher;

import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Divides changes of the networks among the nodes. It looks at a changed object once for each node
 * that needs it, and at the other objects of a network only for a node that enters or leaves it.
 */
final class ScopedChanges {
  private final NetworkScopes before;
  private final NetworkScopes after;
  private final NetworkUpdate changes;
  private final Supplier<Stream<String>> everyNode;

  /** The objects that may look different to each node. */
  private final Map<String, Set<String>> touched = new HashMap<>();

  /** Each node with a network that it has entered or left. */
  private final Set<List<String>> crossings = new HashSet<>();

  /** The nodes and networks that are gone. */
  private final List<String> goneForAll = new ArrayList<>();

  private ScopedChanges(
      NetworkScopes before,
      NetworkScopes after,
      NetworkUpdate changes,
      Supplier<Stream<String>> everyNode) {
    this.before = before;
    this.after = after;
    this.changes = changes;
    this.everyNode = everyNode;
  }

  /**
   * Returns the update of each node for which something has changed.
   *
   * @param after the scopes with these changes
   * @param everyNode the ids of the nodes that get what all need
   */
  static Map<String, NetworkUpdate> byNode(
      NetworkScopes before,
      NetworkScopes after,
      NetworkUpdate changes,
      Supplier<Stream<String>> everyNode) {
    return new ScopedChanges(before, after, changes, everyNode).updates();
  }

  private Map<String, NetworkUpdate> updates() {
    changes.removed().stream().filter(before::isNodeOrNetwork).forEach(goneForAll::add);
    if (!changes.nodes().isEmpty() || !changes.networks().isEmpty() || !goneForAll.isEmpty()) {
      everyNode.get().forEach(this::touchedFor);
    }
    changes.services().forEach(service -> changed(service.id()));
    changes.tasks().forEach(task -> changed(task.id()));
    changes.removed().forEach(this::changed);
    Map<String, NetworkUpdate> updates = new HashMap<>();
    touched.forEach((node, ids) -> updates.put(node, update(node, ids)));
    updates.values().removeIf(NetworkUpdate::isEmpty);
    return updates;
  }

  private void changed(String id) {
    touch(id);
    if (before.isPublished(id) != after.isPublished(id)) {
      after.tasksOf(id).forEach(this::touch);
    }
    before.task(id).ifPresent(task -> touchNetworks(task, before, after));
    after.task(id).ifPresent(task -> touchNetworks(task, after, before));
  }

  private void touch(String id) {
    before.audience(id, everyNode).forEach(node -> touchedFor(node).add(id));
    after.audience(id, everyNode).forEach(node -> touchedFor(node).add(id));
  }

  /** Touches the networks that the task's node is in according to only one of the two scopes. */
  private void touchNetworks(TaskEndpoint task, NetworkScopes inside, NetworkScopes other) {
    for (String network : task.addresses().keySet()) {
      if (!other.isIn(task.node(), network) && crossings.add(List.of(task.node(), network))) {
        touchedFor(task.node()).addAll(inside.endpointsIn(network));
      }
    }
  }

  private Set<String> touchedFor(String node) {
    return touched.computeIfAbsent(node, key -> new LinkedHashSet<>());
  }

  private NetworkUpdate update(String node, Set<String> ids) {
    List<ServiceEndpoint> services = new ArrayList<>();
    List<TaskEndpoint> tasks = new ArrayList<>();
    List<String> removed = new ArrayList<>(goneForAll);
    for (String id : ids) {
      compare(id, before.serviceFor(node, id), after.serviceFor(node, id), services, removed);
      compare(id, before.taskFor(node, id), after.taskFor(node, id), tasks, removed);
    }
    return new NetworkUpdate(
        changes.version(),
        false,
        false,
        changes.port(),
        changes.nodes(),
        changes.networks(),
        services,
        tasks,
        removed);
  }

  private static <T> void compare(
      String id, Optional<T> was, Optional<T> is, List<T> changed, List<String> removed) {
    if (!was.equals(is)) {
      is.ifPresentOrElse(changed::add, () -> removed.add(id));
    }
  }
}
