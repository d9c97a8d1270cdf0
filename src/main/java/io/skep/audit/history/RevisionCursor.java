package io.skep.audit.history;

import io.skep.entity.service.Automatic;
import io.skep.journal.StoredEvent;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Iterates backwards through a service's revisions.
 *
 * <p>Most events do not store their revision number, so it is counted from a known one. An
 * automatic update, such as a scheduled run or a scaling, stores its number and the first number of
 * its series of such updates, so the cursor can skip the series. Each revision uses at least one
 * sequence number, so a skip never overshoots.
 */
final class RevisionCursor {
  private final EntityEvents events;
  private final long lowest;
  private Place place;
  private @Nullable Iterator<Step> earlier;

  /** A revision, and the sequence number of the event that created it. */
  record Place(long revision, long sequenceNr, RevisionMark mark) {
    /** Returns the first revision of the series that ends here; this revision if none does. */
    long since() {
      Automatic automatic = mark.automatic();
      return automatic == null ? revision : automatic.since();
    }
  }

  /** An event that creates a revision. */
  record Step(long sequenceNr, RevisionMark mark) {
    static Optional<Step> of(StoredEvent event) {
      return RevisionMark.of(LoggedEvents.of(event).recorded())
          .map(mark -> new Step(event.sequenceNr(), mark));
    }

    Place place(long counted) {
      return new Place(mark.number(counted), sequenceNr, mark);
    }
  }

  /** Creates a cursor that does not go below the sequence number {@code lowest}. */
  RevisionCursor(EntityEvents events, long lowest, Place start) {
    this.lowest = lowest;
    this.events = events;
    this.place = start;
  }

  /** Moves to the newest retained revision at or below the given one; empty if there is none. */
  Optional<Place> backTo(long revision) {
    return backTo(revision, lowest);
  }

  /** Moves to exactly this revision; empty if it was removed. */
  Optional<Place> find(long revision) {
    earlier = null;
    Optional<Place> found =
        backTo(revision, Math.max(lowest, revision)).filter(at -> at.revision() == revision);
    earlier = null;
    return found;
  }

  private Optional<Place> backTo(long revision, long lowestSequenceNr) {
    while (revision >= 1 && place.revision() > revision) {
      long jump = place.revision() - Math.max(revision, place.since() - 1);
      Iterator<Step> steps = earlier;
      if (steps == null || jump > 1) {
        steps = events.backFrom(place.sequenceNr() - jump, lowestSequenceNr, Step::of).iterator();
        earlier = steps;
      }
      if (!steps.hasNext()) {
        return Optional.empty();
      }
      place = steps.next().place(place.since() - 1);
    }
    return revision < 1 ? Optional.empty() : Optional.of(place);
  }
}
