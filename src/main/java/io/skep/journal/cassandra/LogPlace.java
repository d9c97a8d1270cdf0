package io.skep.journal.cassandra;

/** The key of a row in the event log: its index, and the term of the leader that wrote it. */
record LogPlace(long index, long term) {
  /** The position before the first event. */
  static final LogPlace START = new LogPlace(0, 0);
}
