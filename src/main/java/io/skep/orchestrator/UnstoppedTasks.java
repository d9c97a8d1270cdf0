package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tasks of a stopped service whose containers are not known to have ended. */
public record UnstoppedTasks(SwarmView view, List<Task> tasks) {
  public static UnstoppedTasks of(SwarmView view, ServiceId id) {
    return new UnstoppedTasks(
        view,
        view.tasksOf(id).stream()
            .map(task -> new SlotTask(task, view.task(task).orElseThrow()))
            .filter(task -> !task.hasEnded() && !task.willNeverRun())
            .map(SlotTask::task)
            .toList());
  }

  /** Returns the tasks that can still end: all but those on nodes that are down. */
  public Stream<Task> reachable() {
    return tasks.stream().filter(task -> node(task).filter(Node::isDown).isEmpty());
  }

  /** Describes the count of tasks and their unresponsive nodes; empty if there are no tasks. */
  public Optional<String> describe() {
    String unresponsiveNodes =
        tasks.stream()
            .flatMap(task -> node(task).stream())
            .filter(node -> !node.isReady())
            .flatMap(
                node ->
                    Optional.ofNullable(node.description()).map(NodeDescription::hostname).stream())
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return tasks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            (tasks.size() == 1 ? "1 task has" : tasks.size() + " tasks have")
                + " not stopped yet"
                + (unresponsiveNodes.isEmpty() ? "" : "; no answer from " + unresponsiveNodes));
  }

  private Optional<Node> node(Task task) {
    return Optional.ofNullable(task.nodeId()).flatMap(view::node).map(Versioned::value);
  }
}
