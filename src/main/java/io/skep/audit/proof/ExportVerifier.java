package io.skep.audit.proof;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.proof.ExportReader.Event;
import io.skep.audit.proof.ExportReader.Line;
import io.skep.audit.proof.ExportReader.None;
import io.skep.audit.proof.ExportReader.Other;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Verifies every event of an export, and that all of them together are what was signed. Needs 32
 * bytes of memory for each 256 events.
 */
public final class ExportVerifier {
  private final ExportReader in;
  private final SignedNote note;
  private final VerifierKey ownKey;
  private final Checkpoint signed;
  private final CompactRange tree = CompactRange.empty();

  /** The hash of each 256 events. */
  private final List<Hash> blocks = new ArrayList<>();

  /** The hashes of the last events, which are fewer than 256. */
  private List<Hash> rest = List.of();

  private long emptied;

  /** Is told how far the work is. */
  @FunctionalInterface
  public interface Progress {
    /** Called at least once for each 256 events. */
    void verified(long events, long size);
  }

  /**
   * What was known of the log before.
   *
   * @param name for messages
   */
  public record Earlier(String name, Checkpoint checkpoint) {}

  /**
   * The result if all is right.
   *
   * @param signers the keys that have signed it, of those that were given
   * @param last when the last event was written; null if there are no events
   * @param emptied how many events have no content. The retention removes that of objects that are
   *     gone, and whoever made the file could remove more.
   */
  public record Verified(
      Checkpoint checkpoint, List<VerifierKey> signers, @Nullable Instant last, long emptied) {
    /** Copies the list. */
    public Verified {
      signers = List.copyOf(signers);
    }
  }

  private ExportVerifier(InputStream file) throws IOException, ForgedException {
    this.in = new ExportReader(file);
    JsonNode head = in.next() instanceof Other(JsonNode json) ? json : null;
    if (head == null || !head.path("format").asText().equals(ExportLines.FORMAT)) {
      throw new ForgedException("not an export of the format " + ExportLines.FORMAT);
    }
    try {
      this.note = SignedNote.parse(head.path("checkpoint").asText());
      this.signed = Checkpoint.of(note);
      this.ownKey = VerifierKey.parse(head.path("key").asText());
    } catch (IllegalArgumentException e) {
      throw new ForgedException("the first line was changed: " + e.getMessage());
    }
  }

  /** Reads the checkpoint of an export, without verifying anything. */
  public static SignedNote checkpoint(InputStream file) throws IOException, ForgedException {
    return new ExportVerifier(file).note;
  }

  /**
   * Verifies an export up to its end.
   *
   * @param keys that are trusted; if there are none, the key in the file, which only shows that the
   *     file is complete and was not damaged
   * @param earlier must be the beginning of the same log; null for none
   * @throws ForgedException with the first thing that is wrong
   */
  public static Verified verify(
      InputStream file, List<VerifierKey> keys, @Nullable Earlier earlier, Progress progress)
      throws IOException, ForgedException {
    ExportVerifier verifier = new ExportVerifier(file);
    List<VerifierKey> trusted = keys.isEmpty() ? List.of(verifier.ownKey) : keys;
    List<VerifierKey> signers = verifier.note.signedBy(trusted);
    if (signers.isEmpty()) {
      throw new ForgedException("the checkpoint is not signed by " + trusted.getFirst());
    }
    Instant last = verifier.verify(earlier == null ? NOTHING : earlier, progress);
    return new Verified(verifier.signed, signers, last, verifier.emptied);
  }

  private static final Earlier NOTHING =
      new Earlier("an empty log", new Checkpoint("", 0, Hash.EMPTY));

  private @Nullable Instant verify(Earlier earlier, Progress progress)
      throws IOException, ForgedException {
    long size = signed.size();
    long before = earlier.checkpoint().size();
    if (before > size) {
      throw new ForgedException(
          "the log ends at event %d, but %s has %d".formatted(size, earlier.name(), before));
    }
    boolean isSound = readTrunk().equals(signed.root());
    Instant last = null;
    while (tree.size() < size) {
      List<Hash> expected = expected(isSound);
      for (Hash hash : expected) {
        last = verify(hash);
        if (tree.size() == before && !tree.root().equals(earlier.checkpoint().root())) {
          throw new ForgedException(
              "the history was forked: events 1 to %d are not those of %s"
                  .formatted(before, earlier.name()));
        }
      }
      progress.verified(tree.size(), size);
    }
    if (in.next() != None.END) {
      throw new ForgedException("something was added after event " + size + ", the last one");
    }
    if (!tree.root().equals(signed.root())) {
      throw new ForgedException(
          "events %d to %d are not those that were signed; which of them were changed, only another"
                  .formatted(before + 1, size)
              + " export can tell");
    }
    if (!isSound) {
      throw new ForgedException("the events are right, but the first tiles were changed");
    }
    return last;
  }

  /** Reads the tiles before the first event and returns the root that they have together. */
  private Hash readTrunk() throws IOException, ForgedException {
    long full = signed.size() / TilePath.WIDTH;
    CompactRange upper = CompactRange.empty();
    while (blocks.size() < full) {
      int width = (int) Math.min(TilePath.WIDTH, full - blocks.size());
      blocks.addAll(tile(1, new TilePath(blocks.size() / TilePath.WIDTH, width)));
    }
    blocks.forEach(upper::append);
    int left = (int) (signed.size() % TilePath.WIDTH);
    if (left > 0) {
      rest = tile(0, new TilePath(full, left));
    }
    CompactRange all = CompactRange.of(full * TilePath.WIDTH, upper.peaks());
    rest.forEach(all::append);
    return all.root();
  }

  private List<Hash> tile(int level, TilePath path) throws IOException, ForgedException {
    String name = level + "/" + path;
    Line line = in.next();
    if (line instanceof Event) {
      throw new ForgedException("an event was added after event " + tree.size());
    }
    if (line instanceof Other(JsonNode json) && json.path("tile").asText().equals(name)) {
      try {
        byte[] hashes = Base64.getDecoder().decode(json.path("hashes").asText());
        if (hashes.length == path.width() * Hash.BYTES) {
          return Hash.all(hashes);
        }
      } catch (IllegalArgumentException notBase64) {
        throw new ForgedException("tile " + name + " was changed");
      }
    }
    throw new ForgedException("tile " + name + " was changed or removed");
  }

  /** The hashes of the next events. */
  private List<Hash> expected(boolean isSound) throws IOException, ForgedException {
    int block = (int) (tree.size() / TilePath.WIDTH);
    if (block == blocks.size()) {
      return rest;
    }
    List<Hash> hashes = tile(0, new TilePath(block, TilePath.WIDTH));
    if (isSound && !Hash.root(hashes).equals(blocks.get(block))) {
      throw new ForgedException(
          "the hashes of events %d to %d were changed"
              .formatted(tree.size() + 1, tree.size() + TilePath.WIDTH));
    }
    return hashes;
  }

  /** Verifies the next event and returns its time. */
  private Instant verify(Hash expected) throws IOException, ForgedException {
    long index = tree.size() + 1;
    Line line = in.next();
    if (!(line instanceof Event event) || !Hash.leaf(event.leaf()).equals(expected)) {
      throw new ForgedException(difference(index, line, expected));
    }
    tree.append(expected);
    try {
      EventRecord leaf = EventRecord.parse(event.leaf());
      if (leaf.index() != index) {
        throw new ForgedException("event " + index + " was signed as event " + leaf.index());
      }
      byte[] payload = event.payload();
      if (payload == null) {
        emptied++;
      } else if (!leaf.payload().equals(EventRecord.digest(payload))) {
        throw new ForgedException("event " + index + " was changed: its payload is another");
      }
      return leaf.time();
    } catch (IllegalArgumentException e) {
      throw new ForgedException("event " + index + ": " + e.getMessage());
    }
  }

  /** Says what happened to an event, as far as the next line shows it. */
  private String difference(long index, Line found, Hash expected)
      throws IOException, ForgedException {
    if (found == None.END) {
      return "events %d to %d were removed".formatted(index, signed.size());
    }
    boolean isNext = in.next() instanceof Event next && Hash.leaf(next.leaf()).equals(expected);
    long other = found instanceof Event event ? index(event) : index;
    if (found instanceof Other || other > index) {
      return isNext
          ? "events were reordered: event %d is before event %d".formatted(other, index)
          : "event " + index + " was removed";
    }
    return isNext ? "an event was added before event " + index : "event " + index + " was changed";
  }

  private static long index(Event event) {
    try {
      return EventRecord.parse(event.leaf()).index();
    } catch (IllegalArgumentException unreadable) {
      return 0;
    }
  }

  /**
   * Returns the index of the first event that differs between two exports; empty if one begins with
   * all events of the other. Does not verify them.
   */
  public static OptionalLong firstDifference(InputStream one, InputStream other)
      throws IOException, ForgedException {
    ExportReader left = new ExportReader(one);
    ExportReader right = new ExportReader(other);
    for (long index = 1; ; index++) {
      Event mine = left.nextEvent();
      Event its = right.nextEvent();
      if (mine == null || its == null) {
        return OptionalLong.empty();
      }
      boolean haveBoth = mine.payload() != null && its.payload() != null;
      if (!Arrays.equals(mine.leaf(), its.leaf())
          || (haveBoth && !Arrays.equals(mine.payload(), its.payload()))) {
        return OptionalLong.of(index);
      }
    }
  }
}
