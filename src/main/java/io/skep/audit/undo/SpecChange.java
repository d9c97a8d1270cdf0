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

/** An object's spec before (null if it was created) and after an event that is to be undone. */
record SpecChange(@Nullable Record oldSpec, Record newSpec) {
  /**
   * Returns this change as if it had come after everything that automation (autoscaling, image
   * tracking, rebalancing) has done up to the current spec. So automation never conflicts with the
   * undo, and its work stays unless this change enabled it or set the same field.
   */
  SpecChange rebasedOnto(Record currentSpec) {
    if (!(currentSpec instanceof ServiceSpec current && newSpec instanceof ServiceSpec service)) {
      return this;
    }
    ServiceSpec before = oldSpec instanceof ServiceSpec spec ? spec : null;
    boolean keepsRestart = before == null || !isLastRestart(before, service, current);
    ServiceSpec after = withCurrentMarkers(service, current, keepsRestart);
    if (Autoscaling.isRequested(current)
        && Autoscaling.isRequested(after)
        && !current.replicas().equals(after.replicas())) {
      before =
          before != null && Autoscaling.isRequested(before)
              ? before.withMode(current.mode())
              : before;
      after = after.withMode(current.mode());
    }
    if (ImageTracking.isRequested(current)
        && ImageTracking.isRequested(after)
        && imageTag(current).equals(imageTag(after))) {
      before =
          before != null && before.image().equals(after.image())
              ? before.withImage(current.image())
              : before;
      after = after.withImage(current.image());
    }
    return new SpecChange(
        before == null ? null : withCurrentMarkers(before, current, keepsRestart), after);
  }

  /** Whether the change has restarted the service, and nothing else has restarted it since. */
  private static boolean isLastRestart(ServiceSpec before, ServiceSpec after, ServiceSpec current) {
    Optional<String> from = before.label(RestartLabel.LABEL);
    Optional<String> to = after.label(RestartLabel.LABEL);
    return !from.equals(to) && List.of(from, to).contains(current.label(RestartLabel.LABEL));
  }

  /** Returns the spec as the swarm would store it, with replicas within autoscaling's bounds. */
  static Record normalized(Record spec) {
    return spec instanceof ServiceSpec service ? AutomatedSpecs.clampToAutoscaling(service) : spec;
  }

  /**
   * Copies from the current spec the markers of actions that cannot be reverted: the labels that
   * record a rebalance and a restart, and a scheduled job's {@code ForceUpdate} counter, whose
   * older value would run the job again.
   *
   * @param keepsRestart false if this change made the last restart, because a deployment restarts
   *     the services that depend on another both when it is applied and when it is rolled back
   */
  private static ServiceSpec withCurrentMarkers(
      ServiceSpec spec, ServiceSpec current, boolean keepsRestart) {
    ServiceSpec withRebalanceMarker =
        current
            .label(RebalanceLabel.LABEL)
            .map(mark -> spec.withLabel(RebalanceLabel.LABEL, mark))
            .orElseGet(() -> spec.withoutLabel(RebalanceLabel.LABEL));
    TaskSpec task = withRebalanceMarker.taskTemplate();
    TaskSpec currentTask = current.taskTemplate();
    return Schedule.isSetOn(current) && task != null && currentTask != null
        ? withRebalanceMarker.withTaskTemplate(task.withForceUpdate(currentTask.forceUpdate()))
        : keepsRestart
            ? RestartLabel.carryOverRestart(withRebalanceMarker, current)
            : withRebalanceMarker;
  }

  private static String imageTag(ServiceSpec spec) {
    return spec.image().replaceFirst("@.*", "");
  }
}
