package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.node.Resources;
import io.skep.state.LoggedEvent;
import io.skep.state.RestartHistory;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Conditions that must hold after every step. */
final class Invariants {
  private Invariants() {}

  static void everyEventHasOneEarlierCause(LoggedEvent event) {
    event
        .recorded()
        .meta()
        .cause()
        .eventIndex()
        .ifPresent(
            cause ->
                assertThat(cause).as("cause of %s", event).isPositive().isLessThan(event.index()));
  }

  static void atMostOneRunnableTaskPerSlot(SwarmView view, Function<ServiceId, String> story) {
    Map<Slot, TaskId> seen = new HashMap<>();
    view.tasks()
        .forEach(
            (id, entry) -> {
              Task task = entry.value();
              if (task.desired() != TaskState.RUNNING
                  || task.state().isTerminal()
                  || isStartFirst(view, task)
                  || isLeftByStartFirst(view, task)
                  || CanaryLaws.mayBeOne(task)) {
                return;
              }
              NodeId node = task.slot() == 0 ? task.nodeId() : null;
              TaskId other = seen.put(new Slot(task.serviceId(), task.slot(), node), id);
              assertThat(other)
                  .as(() -> "another in the slot of " + id + story.apply(task.serviceId()))
                  .isNull();
            });
  }

  /**
   * Whether the task's service updates with start-first order. Also true for a removed service, as
   * it may have done so.
   */
  private static boolean isStartFirst(SwarmView view, Task task) {
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    UpdateConfig config = service == null ? null : service.spec().updateConfig();
    return service == null || (config != null && "start-first".equals(config.order()));
  }

  /** Whether the task does not run yet, and the order was start-first until the last change. */
  private static boolean isLeftByStartFirst(SwarmView view, Task task) {
    Service service = view.service(task.serviceId()).orElseThrow().value();
    UpdateConfig before =
        service.previousSpec() == null ? null : service.previousSpec().updateConfig();
    return task.state() != TaskState.RUNNING
        && task.revision() < service.revision()
        && before != null
        && "start-first".equals(before.order());
  }

  static void noNodeIsOvercommitted(SwarmView view) {
    Map<NodeId, Long> used = new HashMap<>();
    Set<String> ports = new HashSet<>();
    view.tasks()
        .forEach(
            (id, entry) -> {
              Task task = entry.value();
              NodeId node = task.nodeId();
              if (node == null
                  || task.state().compareTo(TaskState.ASSIGNED) < 0
                  || task.state().isTerminal()) {
                return;
              }
              if (task.spec().resources() != null
                  && task.spec().resources().reservations() != null) {
                used.merge(node, task.spec().resources().reservations().nanoCpus(), Long::sum);
              }
              if (task.endpoint() != null && task.endpoint().ports() != null) {
                task.endpoint().ports().stream()
                    .filter(port -> !"ingress".equals(port.publishMode()))
                    .forEach(
                        port ->
                            assertThat(ports.add(node + ":" + port.publishedPort()))
                                .as("host port %s once on %s", port.publishedPort(), node)
                                .isTrue());
              }
            });
    used.forEach(
        (node, cpus) ->
            view.node(node)
                .map(Versioned::value)
                .map(Node::description)
                .map(description -> description.resources())
                .map(Resources::nanoCpus)
                .ifPresent(
                    has -> assertThat(cpus).as("CPUs on %s", node).isLessThanOrEqualTo(has)));
  }

  static void restartsStayWithinAttempts(SwarmView view) {
    view.restarts().values().stream()
        .flatMap(slots -> slots.entrySet().stream())
        .forEach(
            entry -> {
              Slot slot = entry.getKey();
              RestartHistory history = entry.getValue();
              Service service = view.service(slot.service()).map(Versioned::value).orElse(null);
              RestartPolicy policy =
                  service == null || service.spec().taskTemplate() == null
                      ? null
                      : service.spec().taskTemplate().restartPolicy();
              if (service == null
                  || policy == null
                  || policy.maxAttempts() == null
                  || policy.maxAttempts() == 0
                  || (policy.window() != null && policy.window() > 0)
                  || history.revision() != service.revision()) {
                return;
              }
              assertThat((long) history.restarts().size())
                  .as("restarts of %s", slot)
                  .isLessThanOrEqualTo(policy.maxAttempts());
            });
  }
}
