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
  private static final long USUAL = 5;

  private HistoryLength() {}

  /** Returns the length that the swarm or the restart policy requires, capped by the limits. */
  static long of(Limits limits, SwarmView view, Service service) {
    return allowed(limits, view, service, asked(view.cluster(), service));
  }

  /** Returns how many runs a scheduled job keeps, whatever its restart policy is. */
  static long ofRuns(Limits limits, SwarmView view, Service service) {
    return allowed(limits, view, service, asked(view.cluster()));
  }

  private static long allowed(Limits limits, SwarmView view, Service service, long wanted) {
    long length = wanted;
    if (length > USUAL) {
      // Caps by memory, because each task may have a different revision and so its own spec.
      long specs = limits.most(Limit.SWARM_MEMORY) / Size.of(service.spec()).memory();
      length = Math.min(length, Math.max(USUAL, specs));
    }
    long most = limits.most(Limit.ENDED_TASKS);
    if (view.tasks().size() <= most) {
      return length;
    }
    long slots = 0;
    for (Map.Entry<ServiceId, Versioned<Service>> each : view.services().entrySet()) {
      Service other = each.getValue().value();
      long asked =
          other.spec().isGlobal() ? view.nodes().size() : ServiceLimits.tasks(other.spec());
      slots += Math.min(asked, view.tasksOf(each.getKey()).size());
    }
    return view.tasks().size() - slots <= most
        ? length
        : Math.min(length, 1 + most / Math.max(1, slots));
  }

  private static long asked(@Nullable Versioned<Cluster> cluster, Service service) {
    RestartPolicy policy = RestartPolicy.of(service.spec().taskTemplate());
    if (policy.attemptLimit() > 0) {
      return unlimitedIfNegative(policy.attemptLimit() + 1);
    }
    // Keeps one ended task, which alone distinguishes a periodic service from a crash loop.
    boolean isPeriodic = policy.isPeriodic() && !service.spec().runsToCompletion();
    return Math.max(asked(cluster), isPeriodic ? 2 : 0);
  }

  private static long asked(@Nullable Versioned<Cluster> cluster) {
    OrchestrationConfig config = cluster == null ? null : cluster.value().spec().orchestration();
    Long limit = config == null ? null : config.taskHistoryRetentionLimit();
    return limit == null ? USUAL : unlimitedIfNegative(limit);
  }

  private static long unlimitedIfNegative(long asked) {
    return asked < 0 ? Long.MAX_VALUE : asked;
  }
}
