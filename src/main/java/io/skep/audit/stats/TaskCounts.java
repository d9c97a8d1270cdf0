package io.skep.audit.stats;

/** How many tasks of a service should run, and how many do. */
record TaskCounts(long desired, long running) {
  static final TaskCounts NONE = new TaskCounts(0, 0);

  boolean hasDesiredTasks() {
    return desired > 0;
  }

  boolean hasRunningTask() {
    return running > 0;
  }

  boolean hasAllTasks() {
    return running >= desired;
  }
}
