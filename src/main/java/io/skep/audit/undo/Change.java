package io.skep.audit.undo;

import io.skep.entity.service.AutomatedSpecs;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An object's spec before (null if just created) and after an event that is to be undone. */
record Change(@Nullable Record old, Record changed) {
  /**
   * Returns this change as if it had come after everything that automation (autoscaling, image
   * tracking, rebalancing) has done up to the current spec. So automation causes no conflict, and
   * its work stays unless this change enabled it or set the same field.
   */
  Change after(Record present) {
    if (!(present instanceof ServiceSpec now && changed instanceof ServiceSpec service)) {
      return this;
    }
    ServiceSpec before = old instanceof ServiceSpec spec ? spec : null;
    boolean keepsRestart = before == null || !isLastRestart(before, service, now);
    ServiceSpec after = marked(service, now, keepsRestart);
    if (Autoscaling.isAsked(now)
        && Autoscaling.isAsked(after)
        && !now.replicas().equals(after.replicas())) {
      before = before != null && Autoscaling.isAsked(before) ? before.withMode(now.mode()) : before;
      after = after.withMode(now.mode());
    }
    if (ImageTracking.isAsked(now) && ImageTracking.isAsked(after) && tag(now).equals(tag(after))) {
      before =
          before != null && before.image().equals(after.image())
              ? before.withImage(now.image())
              : before;
      after = after.withImage(now.image());
    }
    return new Change(before == null ? null : marked(before, now, keepsRestart), after);
  }

  /** Whether the change has restarted the service, and nothing else has restarted it since. */
  private static boolean isLastRestart(ServiceSpec before, ServiceSpec after, ServiceSpec now) {
    Optional<String> from = before.label(RestartLabel.LABEL);
    Optional<String> to = after.label(RestartLabel.LABEL);
    return !from.equals(to) && List.of(from, to).contains(now.label(RestartLabel.LABEL));
  }

  /** Returns the spec as the swarm would store it, with replicas within their bounds. */
  static Record settled(Record spec) {
    return spec instanceof ServiceSpec service ? AutomatedSpecs.bounded(service) : spec;
  }

  /**
   * Copies from the current spec the markers of actions that cannot be reverted: a rebalance, a
   * restart, and a forced run of a scheduled job, which an older counter would repeat.
   *
   * @param keepsRestart false if this change made the last restart, because a deployment restarts a
   *     service's clients both when it is applied and when it is rolled back
   */
  private static ServiceSpec marked(ServiceSpec spec, ServiceSpec now, boolean keepsRestart) {
    ServiceSpec moved =
        now.label(RebalanceLabel.LABEL)
            .map(mark -> spec.withLabel(RebalanceLabel.LABEL, mark))
            .orElseGet(() -> spec.withoutLabel(RebalanceLabel.LABEL));
    TaskSpec task = moved.taskTemplate();
    TaskSpec present = now.taskTemplate();
    return Schedule.isAsked(now) && task != null && present != null
        ? moved.withTaskTemplate(task.withForceUpdate(present.forceUpdate()))
        : keepsRestart ? RestartLabel.keptIn(moved, now) : moved;
  }

  private static String tag(ServiceSpec spec) {
    return spec.image().replaceFirst("@.*", "");
  }
}
