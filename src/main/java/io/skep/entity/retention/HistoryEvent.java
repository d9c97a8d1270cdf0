package io.skep.entity.retention;

/** Events of history retention, which erases or archives old events. Each is its own command. */
public sealed interface HistoryEvent permits HistoryRemoved, StateRecorded, HistoryArchived {
  /** Returns the log index up to which the history is erased or archived. */
  long index();

  /** Returns the id of the entity that stores this event; each archive file has its own. */
  default String entityId() {
    return this instanceof HistoryRemoved ? HistoryRemoved.ID : Long.toString(index());
  }
}
