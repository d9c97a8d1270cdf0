package io.skep.audit.history;

import io.skep.entity.service.Automatic;
import io.skep.journal.StoredEvent;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Iterates backwards through a service's revisions (numbered versions of its spec).
 *
 * <p>Most events do not store their revision number, so it is counted from a known one. An
 * automatic update, such as a scheduled run or a scaling, stores its number and the first number of
 * its series of such updates, so the cursor can skip the series. Each revision uses at least one of
 * the service's event sequence numbers, so a skip never overshoots.
 */
final class RevisionCursor {
  private final EntityEvents events;
  private final long minSequenceNr;
  private Position position;
  private @Nullable Iterator<RevisionEvent> earlierEvents;

  /** A revision, and the sequence number of the event that created it. */
  record Position(long revision, long sequenceNr, RevisionInfo info) {
    /** Returns the first revision of the series that ends here; this revision if none does. */
    long seriesStart() {
      Automatic automatic = info.automatic();
      return automatic == null ? revision : automatic.since();
    }
  }

  /** An event that creates a revision. The info says whether the update was automatic. */
  record RevisionEvent(long sequenceNr, RevisionInfo info) {
    static Optional<RevisionEvent> of(StoredEvent event) {
      return RevisionInfo.of(LoggedEvents.of(event).recorded())
          .map(info -> new RevisionEvent(event.sequenceNr(), info));
    }

    Position position(long countedRevision) {
      return new Position(info.revisionOr(countedRevision), sequenceNr, info);
    }
  }

  RevisionCursor(EntityEvents events, long minSequenceNr, Position start) {
    this.minSequenceNr = minSequenceNr;
    this.events = events;
    this.position = start;
  }

  /** Moves to the newest retained revision at or below the given one; empty if there is none. */
  Optional<Position> backTo(long revision) {
    return backTo(revision, minSequenceNr);
  }

  /** Moves to exactly this revision; empty if it was removed. */
  Optional<Position> find(long revision) {
    earlierEvents = null;
    Optional<Position> found =
        backTo(revision, Math.max(minSequenceNr, revision)).filter(at -> at.revision() == revision);
    earlierEvents = null;
    return found;
  }

  private Optional<Position> backTo(long revision, long lowestSequenceNr) {
    while (revision >= 1 && position.revision() > revision) {
      long jump = position.revision() - Math.max(revision, position.seriesStart() - 1);
      Iterator<RevisionEvent> revisionEvents = earlierEvents;
      if (revisionEvents == null || jump > 1) {
        revisionEvents =
            events
                .backwardsFrom(position.sequenceNr() - jump, lowestSequenceNr, RevisionEvent::of)
                .iterator();
        earlierEvents = revisionEvents;
      }
      if (!revisionEvents.hasNext()) {
        return Optional.empty();
      }
      position = revisionEvents.next().position(position.seriesStart() - 1);
    }
    return revision < 1 ? Optional.empty() : Optional.of(position);
  }
}
