package io.skep.audit.history;

import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds a service's last good revision: the newest one before any failed or unfinished updates. */
public final class LastGoodRevision {
  private static final int MAX_REVISIONS_SEARCHED = 50;

  private LastGoodRevision() {}

  /** Returns the newest revision that was rolled out successfully; may read from disk. */
  public static Optional<Revision> of(ServiceRevisions revisions) {
    return of(revisions, _ -> true);
  }

  /** Like {@link #of}, but skips the revisions with the same task spec as {@code failing}. */
  public static Optional<Revision> otherThan(ServiceRevisions revisions, ServiceSpec failing) {
    return of(revisions, spec -> !RepeatedSpecs.sameTaskSpec(spec, failing));
  }

  private static Optional<Revision> of(ServiceRevisions revisions, Predicate<ServiceSpec> filter) {
    List<Revision> recent =
        revisions
            // true: collapses each series of job runs or scalings
            .page(Long.MAX_VALUE, MAX_REVISIONS_SEARCHED, true)
            .entries()
            .map(RevisionPage.Entry::revision)
            .toList()
            .reversed();
    // Scaling has no rollout, so consecutive revisions with the same task spec are judged as a
    // group: by its newest rollout, and as good if it has none.
    for (int groupStart = 0; groupStart < recent.size(); ) {
      ServiceSpec spec = recent.get(groupStart).spec();
      List<Revision> sameTaskSpec =
          recent.stream()
              .skip(groupStart)
              .takeWhile(each -> RepeatedSpecs.sameTaskSpec(each.spec(), spec))
              .toList();
      if (filter.test(spec)
          && sameTaskSpec.stream()
              .filter(each -> each.rolloutStatus() != null)
              .findFirst()
              .map(LastGoodRevision::isComplete)
              .orElse(true)) {
        return Optional.of(sameTaskSpec.getFirst());
      }
      groupStart += sameTaskSpec.size();
    }
    return Optional.empty();
  }

  private static boolean isComplete(Revision revision) {
    UpdateStatus status = revision.rolloutStatus();
    String state = status == null ? null : status.state();
    return UpdateState.COMPLETED.is(state) || UpdateState.ROLLBACK_COMPLETED.is(state);
  }
}
