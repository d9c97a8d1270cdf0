package io.skep.journal.cassandra;

/**
 * Rows that were acknowledged and that Cassandra does not have. Any manager can check whether they
 * are back.
 *
 * @param entity empty for events of the log; else the entity whose own rows are missing
 * @param from the first missing index, or sequence number of the entity
 * @param to the last one
 * @param term the term that event {@code to} of the log had, 0 if it is not known
 */
record Loss(String entity, long from, long to, long term) {
  static Loss ofLog(long from, long to) {
    return new Loss("", from, to, 0);
  }

  /** The events up to one that a manager has seen. */
  static Loss upTo(long from, LogPlace seen) {
    return new Loss("", Math.min(from, seen.index()), seen.index(), seen.term());
  }

  static Loss ofEntity(String entity, long from, long to) {
    return new Loss(entity, from, to, 0);
  }

  boolean isOfLog() {
    return entity.isEmpty();
  }

  /** Whether the entity's own row of this event is among the missing ones. */
  boolean includes(LogRow row) {
    return entity.equals(row.persistenceId()) && row.sequenceNr() >= from && row.sequenceNr() <= to;
  }

  /** Names what is missing, for people. */
  String words() {
    var events = from == to ? "event " + from : "events " + from + " to " + to;
    if (!isOfLog()) {
      return events + " of " + entity + " in the table messages";
    }
    return events + " of the log" + (term == 0 ? "" : " (term " + term + ")");
  }
}
