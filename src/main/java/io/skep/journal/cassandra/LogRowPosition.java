package io.skep.journal.cassandra;

/** The key of a row in the event log: its index, and the term of the leader that wrote it. */
record LogRowPosition(long index, long term) {
  /** The position before the first event. */
  static final LogRowPosition START = new LogRowPosition(0, 0);
}
