package io.skep.audit.stats;

/** How many tasks of a service should run, and how many do. */
record TaskCounts(long desired, long running) {
  static final TaskCounts NONE = new TaskCounts(0, 0);

  boolean shouldRun() {
    return desired > 0;
  }

  boolean isAvailable() {
    return running > 0;
  }

  boolean isComplete() {
    return running >= desired;
  }
}
