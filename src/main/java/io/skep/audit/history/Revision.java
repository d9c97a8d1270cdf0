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
 * @param number from 1; retention leaves gaps among old scheduled runs and automatic scalings
 * @param index the log index of the event that created the revision
 * @param meta the metadata of that event
 * @param restoredRevision the earlier revision that a rollback restored; otherwise null
 * @param automatic the kind of automatic update; null for a user's change
 * @param changesApplication false for job runs, scalings and the like, which a rollback skips
 * @param registryAuth the encrypted registry credentials for its image
 * @param rolloutStatus the status of its rollout; null if no rollout was needed
 * @param rolloutUntil the last revision that its rollout spans. A canary rollout continues through
 *     later revisions that only scale the service
 */
public record Revision(
    long number,
    long index,
    Meta meta,
    Origin origin,
    @Nullable Long restoredRevision,
    Automatic.@Nullable Kind automatic,
    boolean changesApplication,
    ServiceSpec spec,
    @Nullable Sealed registryAuth,
    @Nullable UpdateStatus rolloutStatus,
    long rolloutUntil) {
  /** What created a revision. */
  public enum Origin {
    CREATED,
    UPDATED,
    /** A rollback, by a user or after a failed update. */
    ROLLED_BACK
  }

  /** Describes the changes since the previous revision; for the first revision, its image. */
  public String describeChanges(@Nullable Revision before, Differences differ) {
    if (before == null) {
      return SpecDiff.describeImage(EventJson.toTree(spec));
    }
    List<Difference> differences = differ.between(before.spec(), spec);
    return differences.isEmpty() && origin == Origin.UPDATED && spec.runsToCompletion() // a job
        ? "the job runs again"
        : Difference.summary(differences);
  }

  /** Whether a later revision replaced this one before its rollout finished. */
  public boolean isSuperseded(long newest) {
    UpdateState inProgress =
        restoredRevision == null ? UpdateState.UPDATING : UpdateState.ROLLBACK_STARTED;
    return rolloutUntil < newest && rolloutStatus != null && inProgress.is(rolloutStatus.state());
  }

  Revision with(@Nullable UpdateStatus newStatus, @Nullable Sealed newAuth) {
    return with(newStatus, newAuth, rolloutUntil);
  }

  Revision withRolloutUntil(long later) {
    return with(rolloutStatus, registryAuth, later);
  }

  private Revision with(@Nullable UpdateStatus newStatus, @Nullable Sealed newAuth, long until) {
    return new Revision(
        number,
        index,
        meta,
        origin,
        restoredRevision,
        automatic,
        changesApplication,
        spec,
        newAuth,
        newStatus,
        until);
  }
}
