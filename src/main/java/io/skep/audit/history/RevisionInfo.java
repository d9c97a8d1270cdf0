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
 * The metadata of an event that creates a service revision.
 *
 * @param automatic set only on automatic updates, the only events that store their revision number
 * @param kind the kind of automatic update, inferred for old events; null for a user's change
 * @param setsPreviousSpec whether the old spec became the service's previous spec, the rollback
 *     target
 */
record RevisionInfo(@Nullable Automatic automatic, @Nullable Kind kind, boolean setsPreviousSpec) {
  /** Before version 3 of the storage format, only the principal marks an update as automatic. */
  private static final Map<Principal, Kind> KIND_BY_PRINCIPAL =
      Map.of(
          Principal.system("cron"), Kind.RUN,
          Principal.system("autoscaler"), Kind.SCALING,
          Principal.system("image-tracker"), Kind.IMAGE);

  /** Returns empty if the event was erased, or creates no revision (a new version of the spec). */
  static Optional<RevisionInfo> of(Recorded<?> recorded) {
    return switch (recorded.event()) {
      case ServiceCreated _, ServiceRolledBack _ -> Optional.of(new RevisionInfo(null, null, true));
      // NOTE: only credentials or declared replicas changed
      case ServiceUpdated updated when updated.minor() != ServiceUpdated.Minor.NOTE -> {
        Automatic automatic = updated.automatic();
        Kind kind =
            automatic == null
                ? KIND_BY_PRINCIPAL.get(recorded.meta().principal())
                : automatic.kind();
        yield Optional.of(new RevisionInfo(automatic, kind, updated.replacesPreviousSpec()));
      }
      default -> Optional.empty();
    };
  }

  /** Returns the stored revision number if there is one, and otherwise the counted number. */
  long revisionOr(long counted) {
    return automatic == null ? counted : automatic.revision();
  }

  /** Whether this is a scheduled run or an automatic scaling, which can be very frequent. */
  boolean isRunOrScaling() {
    return kind == Kind.RUN || kind == Kind.SCALING;
  }

  /** Whether the revision changes the application itself, so that a rollback reverts it. */
  boolean changesApplication() {
    return setsPreviousSpec && !isRunOrScaling();
  }
}
