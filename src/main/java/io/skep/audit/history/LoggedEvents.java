package io.skep.audit.history;

import io.skep.journal.StoredEvent;
import io.skep.model.Cause;
import io.skep.model.EmptiedEvent;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;

/** Deserializes stored events, and supplies a principal and a cause where they are missing. */
public final class LoggedEvents {
  private static final Principal RETENTION = Principal.system("retention");

  private LoggedEvents() {}

  /**
   * Converts an event. If history retention has removed its content (it is "emptied"), the
   * principal is unknown and is given as "retention". The journal's own events, such as the start
   * of a Raft term, get "journal" as the principal and the election as the cause.
   */
  public static LoggedEvent of(StoredEvent stored) {
    // The place says whether the event lies in the archived range of the log.
    return new LoggedEvent(
        stored.index(), stored.persistenceId(), recorded(stored), null, stored.place(), null);
  }

  private static Recorded<?> recorded(StoredEvent stored) {
    return switch (stored.payload()) {
      case Recorded<?> recorded -> recorded;
      case EmptiedEvent emptied ->
          new Recorded<>(
              new Meta(stored.writtenAt(), RETENTION, Cause.command("retention", "removed")),
              emptied);
      case Object journalEvent ->
          new Recorded<>(
              new Meta(
                  stored.writtenAt(),
                  Principal.system("journal"),
                  Cause.command("term-" + stored.term(), "election")),
              journalEvent);
    };
  }
}
