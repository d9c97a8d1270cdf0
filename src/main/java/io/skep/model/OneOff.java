package io.skep.model;

/**
 * How the task of {@code skep run} refers to its service.
 *
 * <p>Its service id and service name are derived from the real ones, and no service can have them.
 * So whatever counts, replaces or balances the tasks of a service passes over it, and only code
 * that asks for its {@link #owner} connects the two.
 */
public final class OneOff {
  /** On the task and its container: {@link #ATTACHED} or {@link #DETACHED}. */
  public static final String LABEL = "io.skep.run";

  /** The task ends when its client goes away. */
  public static final String ATTACHED = "attached";

  /** The task goes on without a client. */
  public static final String DETACHED = "detached";

  /** On the container: the first size of its terminal, as {@code ROWSxCOLUMNS}. */
  public static final String CONSOLE = LABEL + ".console";

  private static final String NAME = ".run";
  private static final String ID = NAME + ".";

  private OneOff() {}

  /** Returns the service id of such a task. Each has its own, as their specs differ. */
  public static ServiceId id(ServiceId owner, TaskId task) {
    return new ServiceId(owner + ID + task);
  }

  /** Returns the service name of such a task. */
  public static String name(String owner) {
    return owner + NAME;
  }

  /** Whether a task with this service id is a one-off task. */
  public static boolean is(ServiceId ofTask) {
    return ofTask.value().contains(ID);
  }

  /** Returns the service to which a task with this service id belongs, one-off or not. */
  public static ServiceId owner(ServiceId ofTask) {
    int end = ofTask.value().indexOf(ID);
    return end < 0 ? ofTask : new ServiceId(ofTask.value().substring(0, end));
  }

  /** The same for its service name. */
  public static String ownerName(String ofTask) {
    return ofTask.endsWith(NAME) ? ofTask.substring(0, ofTask.length() - NAME.length()) : ofTask;
  }
}
