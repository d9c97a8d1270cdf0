package io.skep.audit.proof;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.skep.model.EntityKind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The events without content in some files, and the newest record of the retention in them. In
 * files that do not sign their gaps, only that record can account for a gap.
 *
 * @param events how many events of services, tasks and other objects have no content
 * @param last the index of the last of them, also of those from outside of a file's range
 * @param lastRecord the index of the last record of the retention that has no content
 * @param refusals how many refused commands have no content; no event records their removal
 */
public record Gaps(long events, long last, long lastRecord, long refusals, Removal removal) {
  /** No gaps and no record. */
  public static final Gaps NONE = new Gaps(0, 0, 0, 0, new Removal(0, 0, 0));

  private static final String RECORDS = EntityKind.HISTORY.persistenceId("swarm");

  /**
   * An event {@code history-removed}.
   *
   * @param at its own index
   * @param horizon the last event that may have lost its content
   * @param events how many have, since the swarm began
   */
  public record Removal(long at, long horizon, long events) {}

  /**
   * Returns them with one more event, whose content must be verified already.
   *
   * @param counts false for an event from outside of a file's range, which another file has too
   * @throws ForgedException if it has no content, and the retention never removes that
   */
  Gaps with(EventRecord event, byte @Nullable [] payload, boolean counts) throws ForgedException {
    long index = event.index();
    int one = counts ? 1 : 0;
    if (event.entity().equals(RECORDS)) {
      return plus(
          payload == null
              ? new Gaps(0, 0, index, 0, NONE.removal)
              : new Gaps(0, 0, 0, 0, removal(index, payload)));
    }
    if (payload != null) {
      return this;
    }
    return switch (EntityKind.of(event.entity())) {
      case SERVICE, TASK, SECRET, CONFIG, NETWORK, VOLUME, DEPLOYMENT, DATA, REQUEST ->
          plus(new Gaps(one, index, 0, 0, NONE.removal));
      case REFUSAL -> plus(new Gaps(0, 0, 0, one, NONE.removal));
      case SWARM, NODE, SUBSCRIPTION, MOVE, ACCESS, EXEC, HISTORY, TERM ->
          throw new ForgedException(
              "event %d was blanked: the retention never removes the content of %s"
                  .formatted(index, event.manifest()));
    };
  }

  private static Removal removal(long index, byte[] payload) {
    try {
      JsonNode event = new CBORMapper().readTree(payload).path(1);
      return new Removal(index, event.path("index").asLong(), event.path("events").asLong());
    } catch (IOException e) {
      throw new IllegalArgumentException("not a record of the retention", e);
    }
  }

  /** Returns the gaps of these files and of others together. */
  public Gaps plus(Gaps other) {
    return new Gaps(
        events + other.events,
        Math.max(last, other.last),
        Math.max(lastRecord, other.lastRecord),
        refusals + other.refusals,
        removal.at() >= other.removal.at() ? removal : other.removal);
  }

  /** Returns only the record, for files whose gaps a trusted key has signed. */
  public Gaps signed() {
    return new Gaps(0, 0, 0, 0, removal);
  }

  /** Throws unless the newest record of the retention accounts for all gaps but refusals. */
  public void requireRecorded() throws ForgedException {
    if (lastRecord > 0 && lastRecord >= removal.at()) {
      throw new ForgedException(
          "event "
              + lastRecord
              + " was blanked: the newest record of the retention keeps its content");
    }
    if (last > removal.horizon()) {
      throw new ForgedException(
          "event " + last + " was blanked: no record of the retention accounts for it");
    }
    if (events > removal.events()) {
      throw new ForgedException(
          "events up to %d were blanked: %d have no content, but the retention has removed that of %d"
              .formatted(last, events, removal.events()));
    }
  }
}
