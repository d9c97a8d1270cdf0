package io.skep.audit.history;

import io.skep.journal.StoredEvent;
import io.skep.model.Cause;
import io.skep.model.EmptiedEvent;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;

/** Converts stored events to the form that the view uses. */
public final class LoggedEvents {
  private static final Principal REMOVED = Principal.system("retention");

  private LoggedEvents() {}

  /**
   * Converts an event. One whose content was removed has the retention as principal, as it is
   * unknown who caused it. Events of the journal itself, such as the start of a term, get the
   * journal as principal and the election as cause.
   */
  public static LoggedEvent of(StoredEvent stored) {
    return new LoggedEvent(
        stored.index(), stored.persistenceId(), recorded(stored), null, stored.place(), null);
  }

  private static Recorded<?> recorded(StoredEvent stored) {
    return switch (stored.payload()) {
      case Recorded<?> recorded -> recorded;
      case EmptiedEvent emptied ->
          new Recorded<>(
              new Meta(stored.writtenAt(), REMOVED, Cause.command("retention", "removed")),
              emptied);
      case Object own ->
          new Recorded<>(
              new Meta(
                  stored.writtenAt(),
                  Principal.system("journal"),
                  Cause.command("term-" + stored.term(), "election")),
              own);
    };
  }
}
