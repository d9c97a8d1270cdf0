package io.skep.audit.history;

import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.entity.service.Automatic;
import io.skep.model.Meta;
import io.skep.model.Sealed;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A revision of a service: one of the specs that it has had.
 *
 * @param number from 1; the retention leaves gaps among old runs and scalings
 * @param index the event that created the revision
 * @param meta the metadata of that event
 * @param origin what created the revision
 * @param sameAs the earlier revision that a rollback restored, null if this is no rollback
 * @param automatic what automation has done; null for a user's change
 * @param changesApplication false for runs, scalings and the like, which a rollback passes over
 * @param spec the spec as it is stored
 * @param registryAuth the registry credentials for its image
 * @param outcome the status of its rollout; null if no rollout was needed
 * @param rolloutUntil the last revision that its rollout spans, as canaries outlast a scaling
 */
public record Revision(
    long number,
    long index,
    Meta meta,
    Origin origin,
    @Nullable Long sameAs,
    Automatic.@Nullable Kind automatic,
    boolean changesApplication,
    ServiceSpec spec,
    @Nullable Sealed registryAuth,
    @Nullable UpdateStatus outcome,
    long rolloutUntil) {
  /** What created a revision. */
  public enum Origin {
    /** The creation of the service. */
    CREATED,
    /** An update. */
    UPDATED,
    /** A rollback, by a user or after a failed update. */
    ROLLED_BACK
  }

  /** Returns the changes since the previous revision; for the first one, its image. */
  public String changed(@Nullable Revision before, Differences specs) {
    if (before == null) {
      return SpecDiff.image(EventJson.tree(spec));
    }
    List<Difference> differences = specs.between(before.spec(), spec);
    return differences.isEmpty() && origin == Origin.UPDATED && spec.runsToCompletion()
        ? "the job runs again"
        : Difference.words(differences);
  }

  /** Whether a later revision has taken over while this one was being rolled out. */
  public boolean isSuperseded(long newest) {
    UpdateState rolling = sameAs == null ? UpdateState.UPDATING : UpdateState.ROLLBACK_STARTED;
    return rolloutUntil < newest && outcome != null && rolling.is(outcome.state());
  }

  Revision with(@Nullable UpdateStatus newOutcome, @Nullable Sealed newAuth) {
    return with(newOutcome, newAuth, rolloutUntil);
  }

  Revision spanning(long later) {
    return with(outcome, registryAuth, later);
  }

  private Revision with(@Nullable UpdateStatus newOutcome, @Nullable Sealed newAuth, long until) {
    return new Revision(
        number,
        index,
        meta,
        origin,
        sameAs,
        automatic,
        changesApplication,
        spec,
        newAuth,
        newOutcome,
        until);
  }
}
