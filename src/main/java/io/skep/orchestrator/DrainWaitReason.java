package io.skep.orchestrator;

/** Why a task is still on a draining node, with the message that users see. */
enum DrainWaitReason {
  PARALLELISM("it waits for its turn, by the service's update parallelism and delay"),
  REPLACEMENT("it waits for its replacement"),
  OTHERS_UNHEALTHY("it waits until the service's other tasks are healthy"),
  LAST_HEALTHY("it is the last task of its service that is known to be healthy"),
  DATA_COPY("its data are being copied to another node"),
  UPDATE_MONITOR("an update is watching its slot"),
  JOB("it belongs to a job, and may finish"),
  ONE_OFF("it is a command of skep run, and may finish"),
  NO_RESTART("it may finish, as its restart policy allows no replacement"),
  MAINTENANCE("it stays with its node, which is under maintenance"),
  GLOBAL("global services leave last");

  private final String message;

  DrainWaitReason(String message) {
    this.message = message;
  }

  /** Whether the task stays until the drain's deadline, or waits for others that may do so. */
  boolean lastsToDeadline() {
    return this == MAINTENANCE || this == GLOBAL || this == NO_RESTART;
  }

  String message() {
    return message;
  }
}
