package io.skep.audit.proof;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.skep.model.EntityKind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Counts the events without content ("gaps") in log exports, and tracks the newest retention event,
 * which states how much content was removed. Unless an export's signature also covers which events
 * are gaps, only that event distinguishes legitimate removal from tampering.
 *
 * @param events how many events of services, tasks and other objects have no content
 * @param lastIndex the highest index of such an event, even if it is outside a file's range
 * @param lastEmptiedRemoval the index of the last retention event that itself has no content
 * @param refusedCommands how many refused commands have no content; no event records their removal
 * @param removal the newest retention event
 */
public record Gaps(
    long events, long lastIndex, long lastEmptiedRemoval, long refusedCommands, Removal removal) {
  public static final Gaps NONE = new Gaps(0, 0, 0, 0, new Removal(0, 0, 0));

  private static final String RETENTION_ENTITY = EntityKind.HISTORY.persistenceId("swarm");

  /**
   * The retention event {@code history-removed} at {@code index}. The events up to {@code horizon}
   * may have lost their content; {@code events} is how many have, since the swarm was created.
   */
  public record Removal(long index, long horizon, long events) {}

  /**
   * Returns these gaps updated with one more event, whose content must already be verified.
   *
   * @param isCounted false for an event from outside a file's range, which another file counts
   * @throws VerificationException if the event has no content, but is of a kind that retention
   *     never empties
   */
  Gaps with(EventRecord event, byte @Nullable [] payload, boolean isCounted)
      throws VerificationException {
    long index = event.index();
    int increment = isCounted ? 1 : 0;
    if (event.entity().equals(RETENTION_ENTITY)) {
      return plus(
          payload == null
              ? new Gaps(0, 0, index, 0, NONE.removal)
              : new Gaps(0, 0, 0, 0, parseRemoval(index, payload)));
    }
    if (payload != null) {
      return this;
    }
    return switch (EntityKind.of(event.entity())) {
      case SERVICE, TASK, SECRET, CONFIG, NETWORK, VOLUME, DEPLOYMENT, DATA, REQUEST ->
          plus(new Gaps(increment, index, 0, 0, NONE.removal));
      case REFUSAL -> plus(new Gaps(0, 0, 0, increment, NONE.removal));
      case SWARM, NODE, SUBSCRIPTION, MOVE, ACCESS, EXEC, HISTORY, TERM ->
          throw new VerificationException(
              "event %d was blanked: the retention never removes the content of %s"
                  .formatted(index, event.manifest()));
    };
  }

  private static Removal parseRemoval(long index, byte[] payload) {
    try {
      JsonNode event = new CBORMapper().readTree(payload).path(1);
      return new Removal(index, event.path("index").asLong(), event.path("events").asLong());
    } catch (IOException e) {
      throw new IllegalArgumentException("not a record of the retention", e);
    }
  }

  public Gaps plus(Gaps other) {
    return new Gaps(
        events + other.events,
        Math.max(lastIndex, other.lastIndex),
        Math.max(lastEmptiedRemoval, other.lastEmptiedRemoval),
        refusedCommands + other.refusedCommands,
        removal.index() >= other.removal.index() ? removal : other.removal);
  }

  /** Keeps only the retention event; for files whose gaps a trusted key has signed. */
  public Gaps withCountsCleared() {
    return new Gaps(0, 0, 0, 0, removal);
  }

  /** Throws unless the newest retention event accounts for all gaps other than refusals. */
  public void requireRecorded() throws VerificationException {
    if (lastEmptiedRemoval > 0 && lastEmptiedRemoval >= removal.index()) {
      throw new VerificationException(
          "event "
              + lastEmptiedRemoval
              + " was blanked: the newest record of the retention keeps its content");
    }
    if (lastIndex > removal.horizon()) {
      throw new VerificationException(
          "event " + lastIndex + " was blanked: no record of the retention accounts for it");
    }
    if (events > removal.events()) {
      throw new VerificationException(
          "events up to %d were blanked: %d have no content, but the retention has removed that of %d"
              .formatted(lastIndex, events, removal.events()));
    }
  }
}
