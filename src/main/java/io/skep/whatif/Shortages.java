package io.skep.whatif;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects, for the report of a simulation, how long each service had fewer running tasks than
 * desired: its replica count or, for a global service, the number of its nodes. Ignores jobs.
 */
final class Shortages implements RunStatistics.TaskListener {
  /** The total time below the desired count, and the most tasks that were missing at once. */
  record Shortage(Duration length, long maxMissing) {
    static final Shortage NONE = new Shortage(Duration.ZERO, 0);
  }

  private static final class ServiceCounts {
    long running;
    long desired; // the tasks that should be running
    @Nullable Instant shortSince;
    Shortage total = Shortage.NONE;
  }

  private final Map<ServiceId, ServiceCounts> counts = new HashMap<>();

  @Override
  public void changed(
      SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now) {
    Task task = after == null ? before : after;
    if (task == null) {
      return;
    }
    ServiceCounts count = countsOf(task.serviceId());
    count.running += (isRunning(after) ? 1 : 0) - (isRunning(before) ? 1 : 0);
    count.desired += (isReplica(after) ? 1 : 0) - (isReplica(before) ? 1 : 0);
    update(view, task.serviceId(), now);
  }

  private ServiceCounts countsOf(ServiceId service) {
    return counts.computeIfAbsent(service, serviceId -> new ServiceCounts());
  }

  /** Whether the task should be running. A job's task is not counted: it should reach COMPLETE. */
  private static boolean isReplica(@Nullable Task task) {
    return task != null && !task.desired().isAfter(TaskState.RUNNING);
  }

  private static boolean isRunning(@Nullable Task task) {
    return task != null && isReplica(task) && task.isRunning();
  }

  /** Starts, extends or ends a service's shortage, by comparing its running tasks with its spec. */
  void update(SwarmView view, ServiceId service, Instant now) {
    ServiceCounts count = countsOf(service);
    long missing = desiredCount(view.services().get(service), count) - count.running;
    if (missing <= 0) {
      endShortage(count, now);
      return;
    }
    count.shortSince = count.shortSince == null ? now : count.shortSince;
    count.total = new Shortage(count.total.length(), Math.max(count.total.maxMissing(), missing));
  }

  private static long desiredCount(@Nullable Versioned<Service> service, ServiceCounts count) {
    if (service != null && service.value().isStopped()) {
      return 0;
    }
    ServiceMode mode = service == null ? null : service.value().spec().mode();
    if (mode == null) {
      return service == null ? 0 : 1;
    }
    if (mode.global() != null) {
      return count.desired;
    }
    Replicated replicated = mode.replicated();
    Long replicas = replicated == null ? Long.valueOf(0) : replicated.replicas();
    return replicas == null ? 1 : replicas;
  }

  private static void endShortage(ServiceCounts count, Instant now) {
    if (count.shortSince != null) {
      Duration length = count.total.length().plus(Duration.between(count.shortSince, now));
      count.total = new Shortage(length, count.total.maxMissing());
      count.shortSince = null;
    }
  }

  @Override
  public void end(Instant now) {
    counts.values().forEach(count -> endShortage(count, now));
  }

  Shortage of(ServiceId service) {
    ServiceCounts count = counts.get(service);
    return count == null ? Shortage.NONE : count.total;
  }

  Set<ServiceId> services() {
    return counts.keySet();
  }
}
