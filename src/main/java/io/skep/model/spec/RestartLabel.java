package io.skep.model.spec;

import io.skep.model.Immutable;
import java.util.Map;
import java.util.Objects;

/**
 * The service label that marks a forced update as a restart. Its value is the {@code ForceUpdate}
 * of that update, so a later {@code docker service update --force} is no restart.
 */
public final class RestartLabel {
  public static final String LABEL = "io.skep.restarted";

  private RestartLabel() {}

  /** Returns the spec with which a service restarts. */
  public static ServiceSpec restarted(ServiceSpec spec) {
    TaskSpec task = Objects.requireNonNull(spec.taskTemplate());
    long count = task.forceUpdate() + 1;
    return spec.withTaskTemplate(task.withForceUpdate(count))
        .withLabel(LABEL, Long.toString(count));
  }

  /** Whether an update restarts the service, and changes nothing else. */
  public static boolean isOnlyChange(ServiceSpec now, ServiceSpec next) {
    return now.taskTemplate() != null && restarted(now).equals(next);
  }

  /**
   * Returns a spec with the marks of a restart, if that is the last forced update of the present
   * one. No file knows of a restart, and no undo can take it back.
   */
  public static ServiceSpec keptIn(ServiceSpec spec, ServiceSpec present) {
    TaskSpec task = spec.taskTemplate();
    TaskSpec now = present.taskTemplate();
    return task == null || now == null || !marks(Immutable.sortedOrEmpty(present.labels()), now)
        ? spec
        : spec.withTaskTemplate(task.withForceUpdate(now.forceUpdate()))
            .withLabel(LABEL, Long.toString(now.forceUpdate()));
  }

  /**
   * Returns the spec of an update, without the label if it changes more of a task than a restart,
   * so that its tasks pull again. A service that keeps its image needs the label to find that.
   */
  public static ServiceSpec inUpdate(ServiceSpec now, ServiceSpec next) {
    TaskSpec was = now.taskTemplate();
    TaskSpec task = next.taskTemplate();
    return next.label(LABEL).isEmpty()
            || was == null
            || task == null
            || PullPolicy.of(task).orElse(PullPolicy.ALWAYS) != PullPolicy.ALWAYS
            || was.withForceUpdate(task.forceUpdate()).equals(task)
        ? next
        : next.withoutLabel(LABEL);
  }

  /** Whether the last forced update of a service with these labels and this task was a restart. */
  public static boolean marks(Map<String, String> serviceLabels, TaskSpec task) {
    return Long.toString(task.forceUpdate()).equals(serviceLabels.get(LABEL));
  }
}
