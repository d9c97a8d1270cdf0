package io.skep.audit.history;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats object names for users; an object missing from the swarm's state gets its short id. */
public record DisplayNames(SwarmView view) {
  static final int SHORT_ID_LENGTH = 7;

  /** Returns a prefix of the id that is long enough to use in commands. */
  public static String shortId(String id) {
    return id.substring(0, Math.min(SHORT_ID_LENGTH, id.length()));
  }

  /** Returns the node's hostname, followed by its short id if the hostname is not unique. */
  public String node(NodeId id) {
    return node(id, name -> hostnames().filter(name::equals).count());
  }

  private String node(NodeId id, ToLongFunction<String> countNodesNamed) {
    String name = hostname(view.node(id).map(Versioned::value).orElse(null));
    if (name.isEmpty()) {
      return shortId(id.value());
    }
    return countNodesNamed.applyAsLong(name) > 1 ? name + " (" + shortId(id.value()) + ")" : name;
  }

  /** Like {@link #node(NodeId)}, but faster for many nodes, as it counts the hostnames once. */
  public Function<NodeId, String> nodeNamer() {
    Map<String, Long> counts =
        hostnames().collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    return id -> node(id, name -> counts.getOrDefault(name, 0L));
  }

  private Stream<String> hostnames() {
    return view.nodes().values().stream().map(each -> hostname(each.value()));
  }

  public static String hostname(@Nullable Node node) {
    NodeDescription description = node == null ? null : node.description();
    String hostname = description == null ? null : description.hostname();
    return hostname == null ? "" : hostname;
  }

  /** Returns the node with this hostname, if there is exactly one. */
  public Optional<NodeId> nodeNamed(String name) {
    List<NodeId> found =
        view.nodes().entrySet().stream()
            .filter(each -> hostname(each.getValue().value()).equals(name))
            .map(Map.Entry::getKey)
            .limit(2)
            .toList();
    return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
  }

  public String service(ServiceId id) {
    return view.service(id).map(each -> each.value().name()).orElse(shortId(id.value()));
  }

  /** Returns a name such as {@code web.1 (jf7pk0q)}; for a global service, node replaces slot. */
  public String task(TaskId id, Task task) {
    return slotName(task) + " (" + shortId(id.value()) + ")";
  }

  String slotName(Task task) {
    NodeId node = task.nodeId();
    String suffix = task.slot() > 0 || node == null ? Long.toString(task.slot()) : node(node);
    return task.serviceName() + "." + suffix;
  }

  /** Returns the newest task with a {@linkplain TaskName name} such as {@code web.1}. */
  public Optional<TaskId> newestTaskInSlot(String slot) {
    return new CurrentObjects(view)
        .named(EntityKind.TASK, slot).stream().findFirst().map(task -> new TaskId(task.id()));
  }

  /** Returns the name of a user, a node or a system component, without UID or forwarding node. */
  public String principal(Principal principal) {
    String name = principal.name().replaceFirst("@[^@.]*$", "");
    return switch (principal.kind()) {
      case "node" -> node(new NodeId(name));
      case "user" -> name.replaceFirst("\\(\\d+\\)$", "");
      default -> name;
    };
  }
}
