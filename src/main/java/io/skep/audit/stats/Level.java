package io.skep.audit.stats;

/** How many tasks of a service should run, and how many do. */
record Level(long wanted, long running) {
  static final Level NONE = new Level(0, 0);

  boolean isWanted() {
    return wanted > 0;
  }

  boolean isAvailable() {
    return running > 0;
  }

  boolean isComplete() {
    return running >= wanted;
  }
}
