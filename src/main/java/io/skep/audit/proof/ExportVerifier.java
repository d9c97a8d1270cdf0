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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies each event of a log export against the signed Merkle root. Needs 32 bytes of memory per
 * 256 events.
 *
 * <p>{@link ExportLines} describes the format. A tile is a group of 256 hashes, "gaps" are events
 * whose content is missing, and "kept" events are repeated from outside the exported range.
 */
public final class ExportVerifier {
  private final ExportReader in;
  private final SignedNote note;
  private final VerifierKey ownKey;
  private final Checkpoint signed;
  private final ExportStart start;
  private final CompactRange tree;

  /** The root hash of each full tile of 256 events in the file. */
  private final List<Hash> blocks = new ArrayList<>();

  /** The hashes of the last events, which do not fill a tile. */
  private Tile rest = new Tile("", List.of(), "");

  /** Whether the file signs which events have no content, as all do from 0.5.0 on. */
  private final boolean signsGaps;

  private List<VerifierKey> signers = List.of();
  private Gaps gaps = Gaps.NONE;
  private long emptied;

  /** The line of a tile, with its signed list of {@linkplain ExportLines#gaps gaps}. */
  private record Tile(String name, List<Hash> hashes, String gaps) {}

  /** Receives progress reports and the verified events. */
  @FunctionalInterface
  public interface Progress {
    /** Called at least once per 256 events. */
    void verified(long events, long size);

    /** Called for each event that has passed verification. */
    default void event(EventRecord event, Hash leaf) {}

    /** Called for each kept event, which only the file's signature proves, not the tree. */
    default void kept(EventRecord event, Hash leaf) {}
  }

  /** A checkpoint of the log that was obtained earlier. The name is for error messages. */
  public record Earlier(String name, Checkpoint checkpoint) {}

  /**
   * The result of a successful verification.
   *
   * @param signers those of the trusted keys that have signed the file
   * @param last when the last event was written; null if there are no events
   * @param emptied how many events have no content
   * @param start what the file claims about the events before it, which are not verified
   * @param signsGaps whether the signers have signed which events have no content
   * @param gaps all gaps of the file; see {@link #unsignedGaps}
   */
  public record Verified(
      Checkpoint checkpoint,
      List<VerifierKey> signers,
      @Nullable Instant last,
      long emptied,
      ExportStart start,
      boolean signsGaps,
      Gaps gaps) {
    public Verified {
      signers = List.copyOf(signers);
    }

    /** Returns the gaps that must still pass {@link Gaps#requireRecorded}. */
    public Gaps unsignedGaps() {
      return signsGaps ? gaps.signed() : gaps;
    }
  }

  private ExportVerifier(InputStream file) throws IOException, ForgedException {
    this.in = new ExportReader(file);
    if (!(in.next() instanceof Other first)
        || !Set.of(ExportLines.FORMAT, ExportLines.SHORTENED)
            .contains(first.json().path("format").asText())) {
      throw new ForgedException("not an export of the format " + ExportLines.FORMAT);
    }
    JsonNode head = first.json();
    try {
      this.note = SignedNote.parse(head.path("checkpoint").asText());
      this.signed = Checkpoint.of(note);
      this.ownKey = VerifierKey.parse(head.path("key").asText());
      this.start = start(head, signed.size(), previousSigner(note));
      this.signsGaps = !note.text().equals(signed.text());
      if (!first.is(ExportLines.head(ownKey, head.path("checkpoint").asText(), start))
          || (signsGaps && !note.text().equals(signed.text() + ExportLines.extension(start)))) {
        throw new IllegalArgumentException("it is not what was signed");
      }
    } catch (IllegalArgumentException e) {
      throw new ForgedException("the first line was changed: " + e.getMessage());
    }
    this.tree = start.tree().copy();
    in.startAfter(start.after());
  }

  private static @Nullable VerifierKey previousSigner(SignedNote note) {
    String last = note.text().lines().toList().getLast();
    return last.startsWith(ExportLines.SIGNER)
        ? VerifierKey.parse(last.substring(ExportLines.SIGNER.length()))
        : null;
  }

  private static ExportStart start(JsonNode head, long size, @Nullable VerifierKey signer) {
    if (head.path("format").asText().equals(ExportLines.FORMAT)) {
      return ExportStart.FIRST_EVENT;
    }
    long after = head.path("after").asLong();
    if (after <= 0 || after > size || after % TilePath.WIDTH != 0) {
      throw new IllegalArgumentException(
          "after: "
              + after
              + " (expected: a multiple of "
              + TilePath.WIDTH
              + " up to "
              + size
              + ")");
    }
    List<Hash> peaks =
        head.path("peaks").valueStream().map(peak -> Hash.parse(peak.asText())).toList();
    return new ExportStart(CompactRange.of(after, peaks), head.path("previous").asText(), signer);
  }

  /** Reads where an export begins, without verifying anything. */
  public static ExportStart startOf(InputStream file) throws IOException, ForgedException {
    return new ExportVerifier(file).start;
  }

  /** Reads the checkpoint of an export, without verifying anything. */
  public static SignedNote checkpoint(InputStream file) throws IOException, ForgedException {
    return new ExportVerifier(file).note;
  }

  /**
   * Verifies a complete export, except for its {@link Verified#unsignedGaps}, which a later file
   * may account for.
   *
   * @param keys the trusted keys. If empty, the file's own key is used, which only proves that the
   *     file is complete and undamaged
   * @param earlier must be a prefix of the same log; null for none. It is ignored if it ends before
   *     the file's {@linkplain Verified#start start}
   * @throws ForgedException with the first problem found
   */
  public static Verified verify(
      InputStream file, List<VerifierKey> keys, @Nullable Earlier earlier, Progress progress)
      throws IOException, ForgedException {
    ExportVerifier verifier = new ExportVerifier(file);
    List<VerifierKey> trusted = keys.isEmpty() ? List.of(verifier.ownKey) : keys;
    verifier.signers = verifier.note.signedBy(trusted);
    if (verifier.signers.isEmpty()) {
      throw new ForgedException("the checkpoint is not signed by " + trusted.getFirst());
    }
    if (verifier.note.signedBy(List.of(verifier.ownKey)).isEmpty()) {
      throw new ForgedException("the first line was changed: it names another key");
    }
    if (verifier.start.after() > 0) {
      verifier.verifyKept(progress);
    }
    Instant last = verifier.verify(earlier == null ? NOTHING : earlier, progress);
    return new Verified(
        verifier.signed,
        verifier.signers,
        last,
        verifier.emptied,
        verifier.start,
        verifier.signsGaps,
        verifier.gaps);
  }

  private void verifyKept(Progress progress) throws IOException, ForgedException {
    CompactRange kept = CompactRange.empty();
    GapGroup group = new GapGroup(ExportLines.KEPT_GROUP);
    try {
      Line line = in.next();
      for (; line instanceof ExportReader.Kept(Event event); line = in.next()) {
        EventRecord leaf = EventRecord.parse(event.leaf());
        requireContent(event, leaf);
        // No archive file can confirm a kept event after the range, so it must not excuse a gap.
        if (leaf.index() <= start.after() || event.payload() == null) {
          gaps = gaps.with(leaf, event.payload(), false);
        }
        group.add(leaf.index(), event.payload() == null);
        kept.append(Hash.leaf(event.leaf()));
        progress.kept(leaf, Hash.leaf(event.leaf()));
      }
      if (!(line instanceof Other last)) {
        throw new IllegalArgumentException("no seal");
      }
      String text = last.json().path("seal").asText();
      SignedNote seal = SignedNote.parse(text);
      if (!last.is(ExportLines.seal(text, listedGaps(last)))
          || !seal.text().equals(ExportLines.sealText(start.after(), kept.root()))
          || seal.signedBy(signers).isEmpty()) {
        throw new IllegalArgumentException("not signed");
      }
      requireSigned(group, listedGaps(last));
    } catch (IllegalArgumentException e) {
      throw new ForgedException("the events that it keeps from outside of its range were changed");
    }
  }

  private String listedGaps(Other line) {
    return signsGaps ? line.json().path("gaps").asText() : "";
  }

  private void requireSigned(GapGroup group, String listed) throws ForgedException {
    if (signsGaps) {
      group.requireSigned(listed, signed.root(), signers);
    }
  }

  private static void requireContent(Event event, EventRecord leaf) throws ForgedException {
    byte[] payload = event.payload();
    if (payload != null && !leaf.payload().equals(EventRecord.digest(payload))) {
      throw new ForgedException("event " + leaf.index() + " was changed: its payload is another");
    }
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
    requireContinued(earlier);
    while (tree.size() < size) {
      Tile tile = expected(isSound);
      GapGroup group = new GapGroup(tile.name());
      for (Hash hash : tile.hashes()) {
        last = verify(hash, group, progress);
        requireContinued(earlier);
      }
      requireSigned(group, tile.gaps());
      progress.verified(tree.size(), size);
    }
    if (in.next() != None.END) {
      throw new ForgedException("something was added after event " + size + ", the last one");
    }
    if (!tree.root().equals(signed.root())) {
      throw new ForgedException(
          "events %d to %d are not those that were signed; which of them were changed, only another"
                  .formatted(Math.max(before, start.after()) + 1, size)
              + " export can tell");
    }
    if (!isSound) {
      throw new ForgedException("the events are right, but the first tiles were changed");
    }
    return last;
  }

  private void requireContinued(Earlier earlier) throws ForgedException {
    if (tree.size() == earlier.checkpoint().size()
        && !tree.root().equals(earlier.checkpoint().root())) {
      throw new ForgedException(
          "the history was forked: events 1 to %d are not those of %s"
              .formatted(tree.size(), earlier.name()));
    }
  }

  /** Reads the tiles before the first event, and returns the Merkle root that they yield. */
  private Hash readTrunk() throws IOException, ForgedException {
    long full = signed.size() / TilePath.WIDTH;
    long first = start.after() / TilePath.WIDTH;
    CompactRange upper = CompactRange.of(first, start.tree().peaks());
    for (long block = first; block < full; block = first + blocks.size()) {
      blocks.addAll(tile(1, TilePath.around(block, full), (int) (block % TilePath.WIDTH)).hashes());
    }
    blocks.forEach(upper::append);
    int left = (int) (signed.size() % TilePath.WIDTH);
    if (left > 0) {
      rest = tile(0, new TilePath(full, left), 0);
    }
    CompactRange all = CompactRange.of(full * TilePath.WIDTH, upper.peaks());
    rest.hashes().forEach(all::append);
    return all.root();
  }

  private Tile tile(int level, TilePath path, int skipped) throws IOException, ForgedException {
    String name = level + "/" + path;
    Line line = in.next();
    if (line instanceof Event) {
      throw new ForgedException("an event was added after event " + tree.size());
    }
    if (line instanceof Other tile && tile.json().path("tile").asText().equals(name)) {
      try {
        byte[] hashes = Base64.getDecoder().decode(tile.json().path("hashes").asText());
        String listed = level == 0 ? listedGaps(tile) : "";
        if (hashes.length == (path.width() - skipped) * Hash.BYTES
            && tile.is(ExportLines.tile(level, path, hashes, listed))) {
          return new Tile(path.toString(), Hash.all(hashes), listed);
        }
      } catch (IllegalArgumentException notBase64) {
        throw new ForgedException("tile " + name + " was changed");
      }
    }
    throw new ForgedException("tile " + name + " was changed or removed");
  }

  /** Returns the expected hashes of the next tile of events. */
  private Tile expected(boolean isSound) throws IOException, ForgedException {
    int block = (int) ((tree.size() - start.after()) / TilePath.WIDTH);
    if (block == blocks.size()) {
      return rest;
    }
    Tile tile = tile(0, new TilePath(tree.size() / TilePath.WIDTH, TilePath.WIDTH), 0);
    if (isSound && !Hash.root(tile.hashes()).equals(blocks.get(block))) {
      throw new ForgedException(
          "the hashes of events %d to %d were changed"
              .formatted(tree.size() + 1, tree.size() + TilePath.WIDTH));
    }
    return tile;
  }

  /** Verifies the next event and returns its time. */
  private Instant verify(Hash expected, GapGroup group, Progress progress)
      throws IOException, ForgedException {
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
      requireContent(event, leaf);
      gaps = gaps.with(leaf, event.payload(), true);
      group.add(index, event.payload() == null);
      emptied += event.payload() == null ? 1 : 0;
      progress.event(leaf, expected);
      return leaf.time();
    } catch (IllegalArgumentException e) {
      throw new ForgedException("event " + index + ": " + e.getMessage());
    }
  }

  /** Describes how an event was tampered with, as far as the following line reveals it. */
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
   * Returns the index of the first event that differs between two exports; empty if one is a prefix
   * of the other. Does not verify them.
   */
  public static OptionalLong firstDifference(InputStream one, InputStream other)
      throws IOException, ForgedException {
    ExportVerifier left = new ExportVerifier(one);
    ExportVerifier right = new ExportVerifier(other);
    long after = Math.max(left.start.after(), right.start.after());
    left.skipTo(after);
    right.skipTo(after);
    for (long index = after + 1; ; index++) {
      Event mine = left.in.nextEvent();
      Event its = right.in.nextEvent();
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

  private void skipTo(long index) throws IOException, ForgedException {
    long read = start.after();
    while (read < index && in.nextEvent() != null) {
      read++;
    }
  }
}
