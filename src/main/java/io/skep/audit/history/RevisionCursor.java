package io.skep.audit.history;

import io.skep.entity.service.Automatic;
import io.skep.journal.StoredEvent;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Goes back through the revisions of a service.
 *
 * <p>Most events do not have the number of their revision, so they are counted from a known one.
 * Automatic updates have it, and also the first of their series, so the cursor jumps over those.
 * Each revision takes at least one sequence number, so a jump never goes too far.
 */
final class RevisionCursor {
  private final EntityEvents events;
  private final long lowest;
  private Place place;
  private @Nullable Iterator<Step> earlier;

  /**
   * Where a revision is.
   *
   * @param sequenceNr of its event
   */
  record Place(long revision, long sequenceNr, RevisionMark mark) {
    /** Returns the first revision of the series that ends here, as far as the event knows. */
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

  /** Creates a cursor that goes no further back than the event with the lowest number. */
  RevisionCursor(EntityEvents events, long lowest, Place start) {
    this.lowest = lowest;
    this.events = events;
    this.place = start;
  }

  /** Goes to the newest revision up to this one that is kept; empty if there is none. */
  Optional<Place> backTo(long revision) {
    return backTo(revision, lowest);
  }

  /** Goes to exactly this revision, without a search for an earlier one if it was removed. */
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
