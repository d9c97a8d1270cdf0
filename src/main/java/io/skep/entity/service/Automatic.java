package io.skep.entity.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Marks an update that automation has made.
 *
 * <p>A run or a scaling does not depend on the update before it if that is of the same kind: the
 * service is the same with and without that earlier event.
 *
 * @param revision the revision that the update creates
 * @param since the first of the consecutive revisions of this kind that end with this one
 * @param version the oldest version of the service on which a client's update may still be based,
 *     if this is a run or a scaling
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
  /** What automation has done. */
  public enum Kind {
    /** It has started a run of a scheduled job. */
    RUN,
    /** It has changed the number of replicas. */
    SCALING,
    /** It has followed the tag of the image to a new digest. */
    IMAGE,
    /** It has marked tasks that should move to other nodes. */
    REBALANCE;

    /** Whether this is a change of the application, which a rollback takes back. */
    public boolean changesApplication() {
      return this == IMAGE;
    }
  }

  /** Whether the update cannot conflict with that of a client who has seen this revision. */
  public boolean spares(long seen) {
    return seen < revision
        && switch (kind) {
          case RUN -> seen >= since - 1;
          case SCALING -> seen == revision - 1;
          case IMAGE, REBALANCE -> false;
        };
  }
}
