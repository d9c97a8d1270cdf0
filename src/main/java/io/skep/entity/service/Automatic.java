package io.skep.entity.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Marks a service update that automation made.
 *
 * <p>A RUN or SCALING event does not depend on a preceding event of the same kind: the service's
 * state is the same with or without that earlier event.
 *
 * @param revision the revision that the update creates
 * @param since the first revision of the unbroken series of this kind that ends with this update
 * @param version for RUN and SCALING, the oldest version (Docker's {@code Version.Index}) of the
 *     service on which a client may still base an update
 * @param due the time at which a run became due; null for other kinds
 * @param from the replicas before a scaling; null for other kinds
 */
public record Automatic(
    Kind kind,
    long revision,
    long since,
    long version,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Instant due,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long from) {
  public enum Kind {
    /** Started a run of a scheduled job. */
    RUN,
    /** Changed the number of replicas. */
    SCALING,
    /** Followed the image's tag to a new digest. */
    IMAGE,
    /** Marked tasks that should move to other nodes. */
    REBALANCE;

    /** Whether the update changes the application itself, so that a rollback reverts it. */
    public boolean changesApplication() {
      return this == IMAGE;
    }
  }

  /** Whether a client's update based on this older revision does not conflict with this one. */
  public boolean allowsUpdateFrom(long clientRevision) {
    return clientRevision < revision
        && switch (kind) {
          // Only scheduled runs, or a single scaling, may lie between.
          case RUN -> clientRevision >= since - 1;
          case SCALING -> clientRevision == revision - 1;
          case IMAGE, REBALANCE -> false;
        };
  }
}
