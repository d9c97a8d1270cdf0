package io.skep.state;

import io.skep.entity.service.CanaryPhase;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a service's canary tasks while they wait for promotion: a few tasks with the new
 * spec that run beside the old ones, before the rest are updated.
 *
 * @param desiredCount how many canaries there should be: at most one for each replica
 * @param tasks the canaries that have not been told to stop, sorted by slot and age
 */
public record CanaryProgress(
    CanaryPhase phase, CanaryPolicy policy, long desiredCount, List<Canary> tasks) {
  /** A canary task. It is healthy if it runs, passes its health check and its node is ready. */
  public record Canary(TaskId id, Versioned<Task> entry, boolean healthy) {
    public Task task() {
      return entry.value();
    }
  }

  public CanaryProgress {
    tasks = List.copyOf(tasks);
  }

  /** Returns the progress of a service; empty unless the service awaits a promotion. */
  public static Optional<CanaryProgress> of(SwarmView view, ServiceId id) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    CanaryPhase phase = service == null ? null : service.unpromotedCanaries().orElse(null);
    if (service == null || phase == null) {
      return Optional.empty();
    }
    List<Canary> tasks = new ArrayList<>();
    for (TaskId task : view.tasksOf(id)) {
      view.task(task)
          .filter(entry -> entry.value().revision() >= phase.since()) // has the canaries' spec
          .filter(entry -> !entry.value().desired().isAfter(TaskState.RUNNING))
          .ifPresent(entry -> tasks.add(new Canary(task, entry, isHealthy(view, entry.value()))));
    }
    tasks.sort(
        Comparator.comparingLong((Canary each) -> each.task().slot())
            .thenComparingLong(each -> each.entry().createdIndex()));
    long replicas =
        Math.min(
            service.spec().replicas().orElse(1L),
            service.withoutCanaries().spec().replicas().orElse(1L)); // the spec before the update
    return CanaryPolicy.of(service.spec())
        .map(
            policy -> new CanaryProgress(phase, policy, Math.min(policy.count(), replicas), tasks));
  }

  private static boolean isHealthy(SwarmView view, Task task) {
    return task.isServing()
        && Optional.ofNullable(task.nodeId())
            .flatMap(view::node)
            .filter(node -> node.value().isReady())
            .isPresent();
  }

  public long healthyCount() {
    return tasks.stream().filter(Canary::healthy).count();
  }

  /** Whether all canaries exist and are healthy, so that they may be promoted. */
  public boolean isReady() {
    return tasks.size() >= desiredCount && healthyCount() == tasks.size();
  }

  /** Returns the time of the automatic promotion; empty if there is none or it is not yet known. */
  public Optional<Instant> promotesAt() {
    Duration after = policy.promoteAfter();
    return after == null || !isReady()
        ? Optional.empty()
        : tasks.stream()
            .flatMap(each -> Stream.ofNullable(each.task().runningAt()))
            .max(Instant::compareTo)
            .map(last -> last.plus(after));
  }

  /** Returns when the canaries are rolled back unless promoted; empty if there is no limit. */
  public Optional<Instant> deadline() {
    return Optional.ofNullable(policy.deadline()).map(phase.startedAt()::plus);
  }

  public String describe() {
    return "%s of %s %s healthy"
            .formatted(healthyCount(), desiredCount, desiredCount == 1 ? "canary" : "canaries")
        + tasks.stream()
            .flatMap(each -> Stream.ofNullable(each.task().status().explainedError()))
            .findFirst()
            .map(error -> ": " + error)
            .orElse("");
  }
}
