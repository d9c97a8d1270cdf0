package io.skep.model.spec;

import java.util.Map;

/**
 * The service label that marks a forced update as a restart. Its value is the {@code ForceUpdate}
 * of that update, so a later {@code docker service update --force} is no restart.
 */
public final class RestartLabel {
  public static final String LABEL = "io.skep.restarted";

  private RestartLabel() {}

  /** Whether the last forced update of a service with these labels and this task was a restart. */
  public static boolean marks(Map<String, String> serviceLabels, TaskSpec task) {
    return Long.toString(task.forceUpdate()).equals(serviceLabels.get(LABEL));
  }
}
