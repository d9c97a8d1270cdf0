package io.skep.entity.retention;

/** What the retention records. Each is its own command. */
public sealed interface HistoryEvent permits HistoryRemoved, StateRecorded, HistoryArchived {
  /** Returns the index of the event that it is about. */
  long index();

  /** Returns the id of its entity. Each piece of the archive has an entity of its own. */
  default String entity() {
    return this instanceof HistoryRemoved ? HistoryRemoved.ID : Long.toString(index());
  }
}
