package io.skep.journal.cassandra;

/** The key of a row of the log. */
record LogPlace(long index, long term) {
  /** The place before the first event. */
  static final LogPlace START = new LogPlace(0, 0);
}
