package io.skep.orchestrator;

import io.skep.entity.cluster.Cluster;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.limit.ServiceLimits;
import io.skep.model.limit.Size;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.swarm.OrchestrationConfig;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides how many tasks, including ended ones, each slot of a service keeps as its history. */
final class HistoryLength {
  private static final long DEFAULT_LENGTH = 5;

  private HistoryLength() {}

  /** Returns the length that the swarm or the restart policy requires, capped by the limits. */
  static long of(Limits limits, SwarmView view, Service service) {
    return capToLimits(limits, view, service, requestedLength(view.cluster(), service));
  }

  /** Returns how many runs a scheduled job keeps, whatever its restart policy is. */
  static long ofJobRuns(Limits limits, SwarmView view, Service service) {
    return capToLimits(limits, view, service, requestedLength(view.cluster()));
  }

  private static long capToLimits(Limits limits, SwarmView view, Service service, long requested) {
    long length = requested;
    if (length > DEFAULT_LENGTH) {
      // Caps by memory, because each task may have a different revision and so its own spec.
      long specsThatFit = limits.max(Limit.SWARM_MEMORY) / Size.of(service.spec()).heapBytes();
      length = Math.min(length, Math.max(DEFAULT_LENGTH, specsThatFit));
    }
    // If the swarm has more ended tasks than its limit, all slots (replicas) share the limit.
    long maxEndedTasks = limits.max(Limit.ENDED_TASKS);
    if (view.tasks().size() <= maxEndedTasks) {
      return length;
    }
    long slots = 0;
    for (Map.Entry<ServiceId, Versioned<Service>> each : view.services().entrySet()) {
      Service other = each.getValue().value();
      long desiredTasks =
          other.spec().isGlobal() ? view.nodes().size() : ServiceLimits.slotCount(other.spec());
      slots += Math.min(desiredTasks, view.tasksOf(each.getKey()).size());
    }
    return view.tasks().size() - slots <= maxEndedTasks
        ? length
        : Math.min(length, 1 + maxEndedTasks / Math.max(1, slots));
  }

  private static long requestedLength(@Nullable Versioned<Cluster> cluster, Service service) {
    RestartPolicy policy = RestartPolicy.of(service.spec().taskTemplate());
    if (policy.attemptLimit() > 0) {
      return unlimitedIfNegative(policy.attemptLimit() + 1);
    }
    // Keeps one ended task, to tell a periodic service (long restart delay) from a crash loop.
    boolean isPeriodic = policy.isPeriodic() && !service.spec().runsToCompletion();
    return Math.max(requestedLength(cluster), isPeriodic ? 2 : 0);
  }

  private static long requestedLength(@Nullable Versioned<Cluster> cluster) {
    OrchestrationConfig config = cluster == null ? null : cluster.value().spec().orchestration();
    Long limit = config == null ? null : config.taskHistoryRetentionLimit();
    return limit == null ? DEFAULT_LENGTH : unlimitedIfNegative(limit);
  }

  private static long unlimitedIfNegative(long length) {
    return length < 0 ? Long.MAX_VALUE : length;
  }
}
