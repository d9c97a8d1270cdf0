package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node's conditions (problems such as a full disk) keep it from getting new
 * tasks. A condition that more than half of the nodes share blocks none of them, because the whole
 * swarm would stop if its check were wrong.
 *
 * <p>Not thread-safe. The nodes are counted lazily, once for each type of condition.
 */
public final class BlockedNodes {
  private final SwarmView view;
  private final Map<String, Boolean> widespread = new HashMap<>();

  public BlockedNodes(SwarmView view) {
    this.view = view;
  }

  /** Whether tasks with these specs need overlay networks or the routing mesh. */
  public static boolean usesNetworks(@Nullable TaskSpec spec, @Nullable EndpointSpec endpoint) {
    List<?> networks = spec == null ? null : spec.networks();
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    return (networks != null && !networks.isEmpty())
        || (ports != null
            && ports.stream().anyMatch(port -> !PublishMode.HOST.is(port.publishMode())));
  }

  public Optional<NodeCondition> blockingCondition(Node node, ServiceSpec service) {
    return blockingCondition(node, usesNetworks(service.taskTemplate(), service.endpointSpec()));
  }

  public Optional<NodeCondition> blockingCondition(Node node, Task task) {
    return blockingCondition(node, usesNetworks(task.spec(), task.endpoint()));
  }

  /** Returns the condition that keeps new tasks off the node, if any. */
  public Optional<NodeCondition> blockingCondition(Node node, boolean usesNetworks) {
    return node.conditions().isEmpty()
        ? Optional.empty()
        : preventingStart(node, usesNetworks).filter(each -> !isWidespread(each)).findFirst();
  }

  /**
   * Whether a task runs with local volumes on a node that cannot start the service's next task. An
   * update then keeps the old task until the new one has a node, whatever the update order.
   */
  public boolean holdsDataOnBlockedNode(Task task, ServiceSpec service) {
    return task.state() == TaskState.RUNNING
        && !LocalVolumes.writable(task.spec()).isEmpty()
        && Optional.ofNullable(task.nodeId())
            .flatMap(view::node)
            .flatMap(node -> blockingCondition(node.value(), service))
            .isPresent();
  }

  /** Returns the conditions that prevent a task's start on the node, even widespread ones. */
  public static Stream<NodeCondition> preventingStart(Node node, boolean usesNetworks) {
    return node.conditions().stream().filter(each -> each.blocksTasks(usesNetworks));
  }

  private boolean isWidespread(NodeCondition condition) {
    return widespread.computeIfAbsent(
        condition.type(),
        type -> {
          long affectedNodes =
              view.nodes().values().stream()
                  .flatMap(node -> node.value().conditions().stream())
                  .filter(each -> each.type().equals(type))
                  .count();
          return 2 * affectedNodes > view.nodes().size();
        });
  }
}
