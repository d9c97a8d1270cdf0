package io.skep.audit.proof;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.proof.ExportReader.Event;
import io.skep.audit.proof.ExportReader.JsonLine;
import io.skep.audit.proof.ExportReader.Line;
import io.skep.audit.proof.ExportReader.NoLine;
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
 * <p>{@link ExportLines} describes the format. A checkpoint is the tree's signed size and root. A
 * tile is a group of 256 hashes, and "peaks" are roots of complete subtrees. "Gaps" are emptied
 * events, whose content retention has removed; a retention event logs such a removal. "Kept" events
 * are copies from outside the exported range that later events depend on; the "seal" line signs
 * them.
 */
public final class ExportVerifier {
  private final ExportReader in;
  private final SignedNote note;
  private final VerifierKey ownKey;
  private final Checkpoint checkpoint;
  private final ExportStart start;
  private final CompactRange tree; // the Merkle tree of the events verified so far

  /** The root hash of each full tile of 256 events in the file. */
  private final List<Hash> tileRoots = new ArrayList<>();

  /** The hashes of the last events, which do not fill a tile. */
  private Tile lastTile = new Tile("", List.of(), "");

  /** Whether the file has signed lists of its gaps, as all exports from Skep 0.5.0 on do. */
  private final boolean signsGaps;

  private List<VerifierKey> signers = List.of();
  private Gaps gaps = Gaps.NONE;
  private long emptiedEvents;

  /** A tile as read from the file; {@code gaps} is the signed list of the gaps among its events. */
  private record Tile(String name, List<Hash> hashes, String gaps) {}

  @FunctionalInterface
  public interface Progress {
    /** Called at least once per 256 events. */
    void onProgress(long events, long size);

    default void onEvent(EventRecord event, Hash leaf) {}

    /** Called for each kept event, which only the file's signature proves, not the tree. */
    default void onKeptEvent(EventRecord event, Hash leaf) {}
  }

  /** A checkpoint of the log that was obtained earlier. The name is for error messages. */
  public record KnownCheckpoint(String name, Checkpoint checkpoint) {}

  /**
   * The result of a successful verification. {@code signers} are the trusted keys that signed the
   * file. {@code start} is its claim about the events before it, which are not verified.
   */
  public record Verified(
      Checkpoint checkpoint,
      List<VerifierKey> signers,
      @Nullable Instant lastEventTime,
      long emptiedEvents,
      ExportStart start,
      boolean signsGaps,
      Gaps gaps) {
    public Verified {
      signers = List.copyOf(signers);
    }

    /** Returns the unsigned gaps, which a logged retention event must still account for. */
    public Gaps unsignedGaps() {
      return signsGaps ? gaps.withCountsCleared() : gaps;
    }
  }

  private ExportVerifier(InputStream file) throws IOException, VerificationException {
    this.in = new ExportReader(file);
    if (!(in.next() instanceof JsonLine first)
        || !Set.of(ExportLines.FORMAT, ExportLines.FORMAT_WITH_ARCHIVE)
            .contains(first.json().path("format").asText())) {
      throw new VerificationException("not an export of the format " + ExportLines.FORMAT);
    }
    JsonNode header = first.json();
    try {
      this.note = SignedNote.parse(header.path("checkpoint").asText());
      this.checkpoint = Checkpoint.of(note);
      this.ownKey = VerifierKey.parse(header.path("key").asText());
      this.start = start(header, checkpoint.size(), previousSigner(note));
      this.signsGaps = !note.text().equals(checkpoint.text());
      if (!first.matches(ExportLines.header(ownKey, header.path("checkpoint").asText(), start))
          || (signsGaps
              && !note.text().equals(checkpoint.text() + ExportLines.checkpointSuffix(start)))) {
        throw new IllegalArgumentException("it is not what was signed");
      }
    } catch (IllegalArgumentException e) {
      throw new VerificationException("the first line was changed: " + e.getMessage());
    }
    this.tree = start.tree().copy();
    in.startAfter(start.archivedIndex());
  }

  private static @Nullable VerifierKey previousSigner(SignedNote note) {
    String last = note.text().lines().toList().getLast();
    return last.startsWith(ExportLines.SIGNER_PREFIX)
        ? VerifierKey.parse(last.substring(ExportLines.SIGNER_PREFIX.length()))
        : null;
  }

  private static ExportStart start(JsonNode header, long size, @Nullable VerifierKey signer) {
    if (header.path("format").asText().equals(ExportLines.FORMAT)) {
      return ExportStart.FIRST_EVENT;
    }
    long after = header.path("after").asLong();
    if (after <= 0 || after > size || after % TilePath.FULL_WIDTH != 0) {
      throw new IllegalArgumentException(
          "after: "
              + after
              + " (expected: a multiple of "
              + TilePath.FULL_WIDTH
              + " up to "
              + size
              + ")");
    }
    List<Hash> peaks =
        header.path("peaks").valueStream().map(peak -> Hash.parse(peak.asText())).toList();
    return new ExportStart(CompactRange.of(after, peaks), header.path("previous").asText(), signer);
  }

  /** Reads where an export begins, without verifying anything. */
  public static ExportStart startOf(InputStream file) throws IOException, VerificationException {
    return new ExportVerifier(file).start;
  }

  /** Reads the checkpoint of an export, without verifying anything. */
  public static SignedNote checkpoint(InputStream file) throws IOException, VerificationException {
    return new ExportVerifier(file).note;
  }

  /**
   * Verifies a complete export, except for its {@link Verified#unsignedGaps}, which a later file
   * may account for. Throws for the first problem found.
   *
   * @param keys the trusted keys. If empty, the file's own key is used, which only proves that the
   *     file is complete and undamaged
   * @param known must be a prefix of the same log; null for none. It is ignored if it ends before
   *     the file's {@linkplain Verified#start start}
   */
  public static Verified verify(
      InputStream file, List<VerifierKey> keys, @Nullable KnownCheckpoint known, Progress progress)
      throws IOException, VerificationException {
    ExportVerifier verifier = new ExportVerifier(file);
    List<VerifierKey> trusted = keys.isEmpty() ? List.of(verifier.ownKey) : keys;
    verifier.signers = verifier.note.signedBy(trusted);
    if (verifier.signers.isEmpty()) {
      throw new VerificationException("the checkpoint is not signed by " + trusted.getFirst());
    }
    if (verifier.note.signedBy(List.of(verifier.ownKey)).isEmpty()) {
      throw new VerificationException("the first line was changed: it names another key");
    }
    if (verifier.start.archivedIndex() > 0) {
      verifier.verifyKept(progress);
    }
    Instant last = verifier.verifyEvents(known == null ? EMPTY_LOG : known, progress);
    return new Verified(
        verifier.checkpoint,
        verifier.signers,
        last,
        verifier.emptiedEvents,
        verifier.start,
        verifier.signsGaps,
        verifier.gaps);
  }

  private void verifyKept(Progress progress) throws IOException, VerificationException {
    CompactRange kept = CompactRange.empty();
    GapGroup group = new GapGroup(ExportLines.KEPT_GROUP);
    try {
      Line line = in.next();
      for (; line instanceof ExportReader.RepeatedEvent(Event event); line = in.next()) {
        EventRecord leaf = EventRecord.parse(event.leaf());
        requirePayloadDigest(event, leaf);
        // No archive file can confirm a kept event that is newer than the archived ones, so its
        // content must not count as a retention event that accounts for gaps.
        if (leaf.index() <= start.archivedIndex() || event.payload() == null) {
          gaps = gaps.with(leaf, event.payload(), false); // false: another file counts it
        }
        group.add(leaf.index(), event.payload() == null);
        kept.append(Hash.leaf(event.leaf()));
        progress.onKeptEvent(leaf, Hash.leaf(event.leaf()));
      }
      if (!(line instanceof JsonLine last)) {
        throw new IllegalArgumentException("no seal");
      }
      String text = last.json().path("seal").asText();
      SignedNote seal = SignedNote.parse(text);
      if (!last.matches(ExportLines.seal(text, listedGaps(last)))
          || !seal.text().equals(ExportLines.sealText(start.archivedIndex(), kept.root()))
          || seal.signedBy(signers).isEmpty()) {
        throw new IllegalArgumentException("not signed");
      }
      requireSigned(group, listedGaps(last));
    } catch (IllegalArgumentException e) {
      throw new VerificationException(
          "the events that it keeps from outside of its range were changed");
    }
  }

  private String listedGaps(JsonLine line) {
    return signsGaps ? line.json().path("gaps").asText() : "";
  }

  private void requireSigned(GapGroup group, String listed) throws VerificationException {
    if (signsGaps) {
      group.requireSigned(listed, checkpoint.root(), signers);
    }
  }

  private static void requirePayloadDigest(Event event, EventRecord leaf)
      throws VerificationException {
    byte[] payload = event.payload();
    if (payload != null && !leaf.payload().equals(EventRecord.digest(payload))) {
      throw new VerificationException(
          "event " + leaf.index() + " was changed: its payload is another");
    }
  }

  private static final KnownCheckpoint EMPTY_LOG =
      new KnownCheckpoint("an empty log", new Checkpoint("", 0, Hash.EMPTY));

  private @Nullable Instant verifyEvents(KnownCheckpoint known, Progress progress)
      throws IOException, VerificationException {
    long size = checkpoint.size();
    long knownSize = known.checkpoint().size();
    if (knownSize > size) {
      throw new VerificationException(
          "the log ends at event %d, but %s has %d".formatted(size, known.name(), knownSize));
    }
    boolean tilesMatchRoot = readLeadingTiles().equals(checkpoint.root());
    Instant last = null;
    requirePrefix(known);
    while (tree.size() < size) {
      Tile tile = nextTile(tilesMatchRoot);
      GapGroup group = new GapGroup(tile.name());
      for (Hash hash : tile.hashes()) {
        last = verifyEvent(hash, group, progress);
        requirePrefix(known);
      }
      requireSigned(group, tile.gaps());
      progress.onProgress(tree.size(), size);
    }
    if (in.next() != NoLine.END) {
      throw new VerificationException("something was added after event " + size + ", the last one");
    }
    if (!tree.root().equals(checkpoint.root())) {
      throw new VerificationException(
          "events %d to %d are not those that were signed; which of them were changed, only another"
                  .formatted(Math.max(knownSize, start.archivedIndex()) + 1, size)
              + " export can tell");
    }
    if (!tilesMatchRoot) {
      throw new VerificationException("the events are right, but the first tiles were changed");
    }
    return last;
  }

  private void requirePrefix(KnownCheckpoint known) throws VerificationException {
    if (tree.size() == known.checkpoint().size()
        && !tree.root().equals(known.checkpoint().root())) {
      throw new VerificationException(
          "the history was forked: events 1 to %d are not those of %s"
              .formatted(tree.size(), known.name()));
    }
  }

  /** Reads the tiles before the first event, and returns the Merkle root that they yield. */
  private Hash readLeadingTiles() throws IOException, VerificationException {
    long fullTiles = checkpoint.size() / TilePath.FULL_WIDTH;
    long first = start.archivedIndex() / TilePath.FULL_WIDTH;
    CompactRange treeOfTiles = CompactRange.of(first, start.tree().peaks());
    for (long block = first; block < fullTiles; block = first + tileRoots.size()) {
      tileRoots.addAll(
          readTile(1, TilePath.containing(block, fullTiles), (int) (block % TilePath.FULL_WIDTH))
              .hashes());
    }
    tileRoots.forEach(treeOfTiles::append);
    int partialWidth = (int) (checkpoint.size() % TilePath.FULL_WIDTH);
    if (partialWidth > 0) {
      lastTile = readTile(0, new TilePath(fullTiles, partialWidth), 0);
    }
    CompactRange all = CompactRange.of(fullTiles * TilePath.FULL_WIDTH, treeOfTiles.peaks());
    lastTile.hashes().forEach(all::append);
    return all.root();
  }

  private Tile readTile(int level, TilePath path, int skipped)
      throws IOException, VerificationException {
    String name = level + "/" + path;
    Line line = in.next();
    if (line instanceof Event) {
      throw new VerificationException("an event was added after event " + tree.size());
    }
    if (line instanceof JsonLine tile && tile.json().path("tile").asText().equals(name)) {
      try {
        byte[] hashes = Base64.getDecoder().decode(tile.json().path("hashes").asText());
        String listed = level == 0 ? listedGaps(tile) : "";
        if (hashes.length == (path.width() - skipped) * Hash.BYTES
            && tile.matches(ExportLines.tile(level, path, hashes, listed))) {
          return new Tile(path.toString(), Hash.split(hashes), listed);
        }
      } catch (IllegalArgumentException notBase64) {
        throw new VerificationException("tile " + name + " was changed");
      }
    }
    throw new VerificationException("tile " + name + " was changed or removed");
  }

  /** Returns the expected hashes of the next tile of events. */
  private Tile nextTile(boolean tilesMatchRoot) throws IOException, VerificationException {
    int block = (int) ((tree.size() - start.archivedIndex()) / TilePath.FULL_WIDTH);
    if (block == tileRoots.size()) {
      return lastTile;
    }
    Tile tile =
        readTile(0, new TilePath(tree.size() / TilePath.FULL_WIDTH, TilePath.FULL_WIDTH), 0);
    if (tilesMatchRoot && !Hash.root(tile.hashes()).equals(tileRoots.get(block))) {
      throw new VerificationException(
          "the hashes of events %d to %d were changed"
              .formatted(tree.size() + 1, tree.size() + TilePath.FULL_WIDTH));
    }
    return tile;
  }

  private Instant verifyEvent(Hash expected, GapGroup group, Progress progress)
      throws IOException, VerificationException {
    long index = tree.size() + 1;
    Line line = in.next();
    if (!(line instanceof Event event) || !Hash.leaf(event.leaf()).equals(expected)) {
      throw new VerificationException(describeMismatch(index, line, expected));
    }
    tree.append(expected);
    try {
      EventRecord leaf = EventRecord.parse(event.leaf());
      if (leaf.index() != index) {
        throw new VerificationException("event " + index + " was signed as event " + leaf.index());
      }
      requirePayloadDigest(event, leaf);
      gaps = gaps.with(leaf, event.payload(), true);
      group.add(index, event.payload() == null);
      emptiedEvents += event.payload() == null ? 1 : 0;
      progress.onEvent(leaf, expected);
      return leaf.time();
    } catch (IllegalArgumentException e) {
      throw new VerificationException("event " + index + ": " + e.getMessage());
    }
  }

  /** Describes how an event was tampered with, as far as the following line reveals it. */
  private String describeMismatch(long index, Line found, Hash expected)
      throws IOException, VerificationException {
    if (found == NoLine.END) {
      return "events %d to %d were removed".formatted(index, checkpoint.size());
    }
    boolean expectedComesNext =
        in.next() instanceof Event next && Hash.leaf(next.leaf()).equals(expected);
    long other = found instanceof Event event ? index(event) : index;
    if (found instanceof JsonLine || other > index) {
      return expectedComesNext
          ? "events were reordered: event %d is before event %d".formatted(other, index)
          : "event " + index + " was removed";
    }
    return expectedComesNext
        ? "an event was added before event " + index
        : "event " + index + " was changed";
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
      throws IOException, VerificationException {
    ExportVerifier left = new ExportVerifier(one);
    ExportVerifier right = new ExportVerifier(other);
    long after = Math.max(left.start.archivedIndex(), right.start.archivedIndex());
    left.skipTo(after);
    right.skipTo(after);
    for (long index = after + 1; ; index++) {
      Event leftEvent = left.in.nextEvent();
      Event rightEvent = right.in.nextEvent();
      if (leftEvent == null || rightEvent == null) {
        return OptionalLong.empty();
      }
      boolean haveBoth = leftEvent.payload() != null && rightEvent.payload() != null;
      if (!Arrays.equals(leftEvent.leaf(), rightEvent.leaf())
          || (haveBoth && !Arrays.equals(leftEvent.payload(), rightEvent.payload()))) {
        return OptionalLong.of(index);
      }
    }
  }

  private void skipTo(long index) throws IOException, VerificationException {
    long read = start.archivedIndex();
    while (read < index && in.nextEvent() != null) {
      read++;
    }
  }
}
