package io.skep.journal.cassandra;

/**
 * A range of rows that Cassandra acknowledged but no longer has, in the log or for one entity. The
 * bounds are inclusive log indexes, or sequence numbers of the entity.
 *
 * @param entity the entity whose rows are missing from the per-entity table; empty for the log
 * @param term the Raft term of the log's event at {@code to}; 0 if unknown
 */
record LostRows(String entity, long from, long to, long term) {
  static LostRows ofLog(long from, long to) {
    return new LostRows("", from, to, 0);
  }

  /** A loss in the log, from an index up to an event that a manager has seen. */
  static LostRows upTo(long from, LogRowPosition seen) {
    return new LostRows("", Math.min(from, seen.index()), seen.index(), seen.term());
  }

  static LostRows ofEntity(String entity, long from, long to) {
    return new LostRows(entity, from, to, 0);
  }

  boolean isInLog() {
    return entity.isEmpty();
  }

  /** Whether the event's row in the per-entity table is among the missing ones. */
  boolean includes(LogRow row) {
    return entity.equals(row.persistenceId()) && row.sequenceNr() >= from && row.sequenceNr() <= to;
  }

  String describe() {
    var events = from == to ? "event " + from : "events " + from + " to " + to;
    if (!isInLog()) {
      // The per-entity table is named "messages".
      return events + " of " + entity + " in the table messages";
    }
    return events + " of the log" + (term == 0 ? "" : " (term " + term + ")");
  }
}
