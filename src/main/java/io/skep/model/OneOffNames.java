package io.skep.model;

/**
 * Naming of one-off tasks, which {@code skep run} starts from a service's spec.
 *
 * <p>A one-off task gets a service ID and name that derive from its owning service's, but that no
 * real service can have. Code that counts, replaces or balances a service's tasks therefore ignores
 * the task; only {@link #realServiceId} connects the two.
 */
public final class OneOffNames {
  /** The label on the task and its container: {@link #ATTACHED} or {@link #DETACHED}. */
  public static final String LABEL = "io.skep.run";

  /** The task stops when its client disconnects. */
  public static final String ATTACHED = "attached";

  /** The task keeps running without a client. */
  public static final String DETACHED = "detached";

  /** The container label with the initial terminal size, as {@code ROWSxCOLUMNS}. */
  public static final String CONSOLE_LABEL = LABEL + ".console";

  private static final String NAME_SUFFIX = ".run";
  private static final String ID_INFIX = NAME_SUFFIX + ".";

  private OneOffNames() {}

  /** Returns a one-off task's service ID. It is unique per task, because their specs differ. */
  public static ServiceId serviceId(ServiceId owner, TaskId task) {
    return new ServiceId(owner + ID_INFIX + task);
  }

  public static String serviceName(String owner) {
    return owner + NAME_SUFFIX;
  }

  public static boolean isOneOff(ServiceId taskServiceId) {
    return taskServiceId.value().contains(ID_INFIX);
  }

  /** Returns the real service for a task's service ID, whether the task is one-off or not. */
  public static ServiceId realServiceId(ServiceId taskServiceId) {
    int end = taskServiceId.value().indexOf(ID_INFIX);
    return end < 0 ? taskServiceId : new ServiceId(taskServiceId.value().substring(0, end));
  }

  /** Like {@link #realServiceId}, for a task's service name. */
  public static String realServiceName(String taskServiceName) {
    return taskServiceName.endsWith(NAME_SUFFIX)
        ? taskServiceName.substring(0, taskServiceName.length() - NAME_SUFFIX.length())
        : taskServiceName;
  }
}
