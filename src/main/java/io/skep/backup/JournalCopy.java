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
 * Copies the events up to index {@code until} to a new journal, then reads both and compares every
 * event. The two ciphers are the same instance if the key stays.
 */
public record JournalCopy(
    long until, PayloadCipher sourceCipher, PayloadCipher targetCipher, Progress progress) {

  public interface Progress {
    /** Called frequently: {@code events} of {@code total} events were copied, or compared. */
    void report(Step step, long events, long total);
  }

  public enum Step {
    COPIED("copied"),
    VERIFIED("verified");

    private final String label;

    Step(String label) {
      this.label = label;
    }

    @Override
    public String toString() {
      return label;
    }
  }

  /** The index of the last copied event, and the root of the Merkle tree over all events. */
  public record Copied(long lastIndex, Hash root) {}

  /**
   * Copies the events that the target lacks, then compares all; throws {@link CopyFailedException}
   * if one is missing or differs. The caller must then call {@link EventTarget#complete}.
   */
  public Copied run(EventSource source, EventTarget target) {
    target.startAt(source.start()); // the events before it were moved to an archive
    for (long lastIndex = target.lastCopiedIndex(); lastIndex < until; ) {
      var events = nextBatch(source, lastIndex);
      target.add(
          sourceCipher.equals(targetCipher)
              ? events
              : events.stream()
                  .map(event -> event.reencrypted(sourceCipher, targetCipher))
                  .toList());
      lastIndex = events.getLast().index();
      progress.report(Step.COPIED, lastIndex, until);
    }
    return verify(source, target);
  }

  private Copied verify(EventSource source, EventTarget target) {
    var tree = CompactRange.empty();
    try (var written = target.asSource()) {
      List<CopiedEvent> copies = List.of();
      int position = 0;
      for (long lastIndex = 0; lastIndex < until; ) {
        for (var event : nextBatch(source, lastIndex)) {
          if (position == copies.size()) {
            copies = written.readAfter(lastIndex);
            position = 0;
          }
          if (copies.isEmpty()) {
            throw new CopyFailedException("event " + event.index() + " is missing in the copy");
          }
          var leaf = leaf(copies.get(position++), targetCipher);
          tree.append(leaf);
          if (!leaf.equals(leaf(event, sourceCipher))) {
            throw new CopyFailedException("event " + event.index() + " differs in the copy");
          }
          lastIndex = event.index();
        }
        progress.report(Step.VERIFIED, lastIndex, until);
      }
      if (position < copies.size() || !written.readAfter(until).isEmpty()) {
        throw new CopyFailedException("the copy has events after " + until);
      }
    }
    return new Copied(until, tree.root());
  }

  private List<CopiedEvent> nextBatch(EventSource source, long lastIndex) {
    var events = source.readAfter(lastIndex);
    if (events.isEmpty()) {
      throw new CopyFailedException(
          "event " + (lastIndex + 1) + " is missing (expected: all up to " + until + ")");
    }
    return events.stream().takeWhile(event -> event.index() <= until).toList();
  }

  /**
   * Returns the event's leaf in the Merkle tree over the log. Throws {@code
   * EventUnreadableException} if the key is wrong or the bytes were changed.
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
      // Journals encode the first event of a Raft term differently, so hash only the node name.
      return EventRecord.digest(
          TermOpened.read(event.sealed()).node().getBytes(StandardCharsets.UTF_8));
    }
    return EmptiedPayload.digestIn(event.sealed())
        .map(digest -> HexFormat.of().formatHex(digest))
        .orElseGet(() -> EventRecord.digest(event.payload(cipher)));
  }
}
