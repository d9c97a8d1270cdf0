package io.skep.backup;

import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.Hash;
import io.skep.journal.EmptiedPayload;
import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * Copies events to a new journal, then reads both and compares every event.
 *
 * @param until the index of the last event to copy
 * @param from decrypts the source's payloads
 * @param to encrypts the target's payloads; the same instance if the key stays
 */
public record JournalCopy(long until, PayloadCipher from, PayloadCipher to, Progress progress) {

  /** Receives frequent progress reports. */
  public interface Progress {
    /** Reports that {@code events} of {@code total} events were copied, or compared. */
    void at(Step step, long events, long all);
  }

  /** The two phases of a copy. */
  public enum Step {
    COPIED("copied"),
    VERIFIED("verified");

    private final String words;

    Step(String words) {
      this.words = words;
    }

    @Override
    public String toString() {
      return words;
    }
  }

  /**
   * The result of a copy.
   *
   * @param events the index of the target's last event
   * @param root the root of the Merkle tree over the events that were copied
   */
  public record Copied(long events, Hash root) {}

  /**
   * Copies the events that the target does not have yet, then compares all events. The caller must
   * call {@link EventTarget#complete} afterwards.
   *
   * @throws CopyFailedException if an event is missing or differs
   */
  public Copied run(EventSource source, EventTarget target) {
    target.startAt(source.start());
    for (long done = target.begun(); done < until; ) {
      var events = next(source, done);
      target.add(
          from.equals(to)
              ? events
              : events.stream().map(event -> event.resealed(from, to)).toList());
      done = events.getLast().index();
      progress.at(Step.COPIED, done, until);
    }
    return verify(source, target);
  }

  private Copied verify(EventSource source, EventTarget target) {
    var tree = CompactRange.empty();
    try (var written = target.written()) {
      List<CopiedEvent> copies = List.of();
      int at = 0;
      for (long done = 0; done < until; ) {
        for (var event : next(source, done)) {
          if (at == copies.size()) {
            copies = written.after(done);
            at = 0;
          }
          if (copies.isEmpty()) {
            throw new CopyFailedException("event " + event.index() + " is missing in the copy");
          }
          var leaf = leaf(copies.get(at++), to);
          tree.append(leaf);
          if (!leaf.equals(leaf(event, from))) {
            throw new CopyFailedException("event " + event.index() + " differs in the copy");
          }
          done = event.index();
        }
        progress.at(Step.VERIFIED, done, until);
      }
      if (at < copies.size() || !written.after(until).isEmpty()) {
        throw new CopyFailedException("the copy has events after " + until);
      }
    }
    return new Copied(until, tree.root());
  }

  /** Returns the source's next batch of events, but none after {@link #until}. */
  private List<CopiedEvent> next(EventSource source, long done) {
    var events = source.after(done);
    if (events.isEmpty()) {
      throw new CopyFailedException(
          "event " + (done + 1) + " is missing (expected: all up to " + until + ")");
    }
    return events.stream().takeWhile(event -> event.index() <= until).toList();
  }

  /**
   * The event's leaf in the Merkle tree over the log.
   *
   * @throws EventUnreadableException if the key is wrong or the bytes were changed
   */
  private static Hash leaf(CopiedEvent event, PayloadCipher cipher) {
    return Hash.leaf(
        new EventRecord(
                event.index(),
                event.term(),
                Instant.ofEpochMilli(event.writtenAt()),
                event.persistenceId(),
                event.opensTerm() ? event.term() : event.sequenceNr(),
                event.serializerId(),
                event.manifest(),
                digest(event, cipher))
            .toBytes());
  }

  private static String digest(CopiedEvent event, PayloadCipher cipher) {
    if (event.opensTerm()) {
      // Each kind of journal encodes this event differently, so only the node's name is hashed.
      return EventRecord.digest(
          TermOpened.read(event.sealed()).node().getBytes(StandardCharsets.UTF_8));
    }
    return EmptiedPayload.digestIn(event.sealed())
        .map(digest -> HexFormat.of().formatHex(digest))
        .orElseGet(() -> EventRecord.digest(event.payload(cipher)));
  }
}
