package io.skep.audit.history;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Automatic.Kind;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What an event that creates a revision says about it, apart from the spec.
 *
 * @param automatic the event's own mark, which alone has the number of the revision
 * @param kind what automation has done, also if the event has no mark; null for a user's change
 * @param movesPrevious whether the spec before it has become the previous spec
 */
record RevisionMark(@Nullable Automatic automatic, @Nullable Kind kind, boolean movesPrevious) {
  /** Before format 3, only its principal tells an automatic update from a user's. */
  private static final Map<Principal, Kind> UNMARKED =
      Map.of(
          Principal.system("cron"), Kind.RUN,
          Principal.system("autoscaler"), Kind.SCALING,
          Principal.system("image-tracker"), Kind.IMAGE);

  /** Returns it for an event; empty if that creates no revision, or has lost its content. */
  static Optional<RevisionMark> of(Recorded<?> recorded) {
    return switch (recorded.event()) {
      case ServiceCreated _, ServiceRolledBack _ -> Optional.of(new RevisionMark(null, null, true));
      case ServiceUpdated updated when updated.minor() != ServiceUpdated.Minor.NOTE -> {
        Automatic automatic = updated.automatic();
        Kind kind =
            automatic == null ? UNMARKED.get(recorded.meta().principal()) : automatic.kind();
        yield Optional.of(new RevisionMark(automatic, kind, updated.movesPrevious()));
      }
      default -> Optional.empty();
    };
  }

  /** Returns the number of the revision, given the one that it has by counting. */
  long number(long counted) {
    return automatic == null ? counted : automatic.revision();
  }

  /** Whether it is a run or a scaling, of which there may be very many. */
  boolean isRoutine() {
    return kind == Kind.RUN || kind == Kind.SCALING;
  }

  /** Whether a user would call it a change of the application. */
  boolean changesApplication() {
    return movesPrevious && !isRoutine();
  }
}
