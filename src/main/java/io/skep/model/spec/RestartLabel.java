package io.skep.model.spec;

import io.skep.model.Immutable;
import java.util.Map;
import java.util.Objects;

/**
 * The service label that marks a forced update as a restart. Its value is that update's {@code
 * ForceUpdate} counter, so a later {@code docker service update --force} does not count as one.
 */
public final class RestartLabel {
  public static final String LABEL = "io.skep.restarted";

  private RestartLabel() {}

  /** Returns the spec that restarts the service. */
  public static ServiceSpec restarted(ServiceSpec spec) {
    TaskSpec task = Objects.requireNonNull(spec.taskTemplate());
    long count = task.forceUpdate() + 1;
    return spec.withTaskTemplate(task.withForceUpdate(count))
        .withLabel(LABEL, Long.toString(count));
  }

  public static boolean isPureRestart(ServiceSpec current, ServiceSpec next) {
    return current.taskTemplate() != null && restarted(current).equals(next);
  }

  /**
   * Copies the label and counter from the current spec if its last forced update was a restart,
   * because stack files do not record restarts, and undoing a deployment cannot revert one.
   */
  public static ServiceSpec carryOverRestart(ServiceSpec spec, ServiceSpec current) {
    TaskSpec task = spec.taskTemplate();
    TaskSpec currentTask = current.taskTemplate();
    return task == null
            || currentTask == null
            || !marksRestart(Immutable.sortedOrEmpty(current.labels()), currentTask)
        ? spec
        : spec.withTaskTemplate(task.withForceUpdate(currentTask.forceUpdate()))
            .withLabel(LABEL, Long.toString(currentTask.forceUpdate()));
  }

  /**
   * Returns {@code next}, without the label if it changes the task template beyond a restart, so
   * that its tasks pull their image again. The label stays if the pull policy is not "always",
   * because nodes need the label to reuse the image from before the restart.
   */
  public static ServiceSpec dropIfOutdated(ServiceSpec current, ServiceSpec next) {
    TaskSpec currentTask = current.taskTemplate();
    TaskSpec task = next.taskTemplate();
    return next.label(LABEL).isEmpty()
            || currentTask == null
            || task == null
            || PullPolicy.of(task).orElse(PullPolicy.ALWAYS) != PullPolicy.ALWAYS
            || currentTask.withForceUpdate(task.forceUpdate()).equals(task)
        ? next
        : next.withoutLabel(LABEL);
  }

  /** Whether the last forced update of a service with these labels and template was a restart. */
  public static boolean marksRestart(Map<String, String> serviceLabels, TaskSpec task) {
    return Long.toString(task.forceUpdate()).equals(serviceLabels.get(LABEL));
  }
}
