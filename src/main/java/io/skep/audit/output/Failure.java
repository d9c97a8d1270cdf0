package io.skep.audit.output;

import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.RepeatedSpecs;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.LastOutputLabel;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;

/**
 * A task failure, with everything needed to display it after the task and its node are gone.
 *
 * @param name the name of the task and its container
 * @param spec a hash of the task's spec, which stays the same across revisions that only scale
 * @param time when the managers learned of the failure
 */
public record Failure(
    TaskId task,
    String name,
    NodeId node,
    String hostname,
    long revision,
    int spec,
    Instant time,
    String error) {
  static final Comparator<Failure> NEWEST_FIRST =
      Comparator.comparing(Failure::time).thenComparing(each -> each.task().value()).reversed();

  private static final int MAX_ERROR_LENGTH = 1000;

  /** Empty unless the task or its health check failed, and its labels allow storing its output. */
  static Optional<Failure> of(SwarmView view, TaskId id, Task task) {
    NodeId node = task.nodeId();
    boolean isUnhealthy = task.isRunnable() && task.status().failsHealthCheck();
    Instant time = isUnhealthy ? task.updatedAt() : task.endedAt();
    if (!(isUnhealthy || task.outcome().endedAbnormally())
        || node == null
        || time == null
        || !LastOutputLabel.allowsStoring(task.serviceLabels())) {
      return Optional.empty();
    }
    String error = Objects.requireNonNullElse(task.status().explainedError(), "");
    int length = Math.min(error.codePointCount(0, error.length()), MAX_ERROR_LENGTH);
    return Optional.of(
        new Failure(
            id,
            task.name(id),
            node,
            new DisplayNames(view).node(node),
            task.revision(),
            RepeatedSpecs.withoutForceUpdate(task.spec())
                .map(spec -> EventJson.toTree(spec).toString())
                .orElse("")
                .hashCode(),
            time,
            error.substring(0, error.offsetByCodePoints(0, length))));
  }
}
