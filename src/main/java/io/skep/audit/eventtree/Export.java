package io.skep.audit.eventtree;

import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.ExportLines;
import io.skep.audit.proof.ExportStart;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.TilePath;
import io.skep.audit.proof.VerifierKey;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Streams an export of the event log, in the format of {@link ExportLines}. A tile is a group of
 * 256 Merkle tree hashes. "Kept" events lie outside the exported range but are needed to interpret
 * it; a "seal" line signs them. "Gaps" are events whose payload was erased; each tile's line has a
 * signed list of them. Holds at most 512 events in memory. Not thread-safe.
 */
public final class Export {
  private final long size; // the number of events that the checkpoint signs
  private final long archivedIndex;
  private final Checkpoint checkpoint;
  private final SignerKey signer;
  private final TreeFiles files;
  private final EventLog log;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private final GZIPOutputStream out;
  private final CompactRange keptTree = CompactRange.empty();

  /** The kept events that remain to be written; null outside that section of the file. */
  private @Nullable Iterator<StoredEvent> pendingKept;

  private final BitSet keptGaps = new BitSet();

  /** The events of the last, partial tile, whose line is written before all events. */
  private List<CanonicalEvent> lastTileEvents = List.of();

  /** The index of the last written event; -1 before the header, and size + 1 at the end. */
  private long writtenIndex = -1;

  Export(Checkpoint checkpoint, SignerKey signer, TreeFiles files, EventLog log) {
    this.size = checkpoint.size();
    this.archivedIndex = log.lastArchivedIndex();
    this.checkpoint = checkpoint;
    this.signer = signer;
    this.files = files;
    this.log = log;
    if (archivedIndex > size) {
      throw TreeUnavailableException.archived(archivedIndex);
    }
    try {
      this.out = new GZIPOutputStream(buffer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the next chunk, which may have length 0; empty at the end. Reads from disk. */
  public Optional<byte[]> next() {
    if (writtenIndex > size) {
      return Optional.empty();
    }
    try {
      if (pendingKept != null) {
        writeKept(pendingKept);
      } else if (writtenIndex < 0) {
        writeStart();
      } else if (writtenIndex < size) {
        writeEvents();
      } else {
        out.finish();
        writtenIndex++;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] bytes = buffer.toByteArray();
    buffer.reset();
    return Optional.of(bytes);
  }

  private void writeStart() throws IOException {
    if (archivedIndex == 0) {
      writeHeader(ExportStart.FIRST_EVENT);
      writeLeadingTiles();
      return;
    }
    ArchiveRecord snapshot = ArchiveRecord.read(log, archivedIndex); // the archived state
    String key = snapshot.archived().signer();
    writeHeader(
        new ExportStart(
            files.rangeAt(archivedIndex),
            snapshot.archived().piece(), // the name of the last archive file
            key == null ? null : VerifierKey.parse(key)));
    pendingKept =
        Stream.concat(
                log.retainedEvents().takeWhile(event -> event.index() <= archivedIndex),
                snapshotEventsAfterEnd(snapshot))
            .iterator();
  }

  private void writeHeader(ExportStart start) throws IOException {
    out.write(
        ExportLines.header(
            signer.verifier(), ExportLines.checkpoint(signer, checkpoint, start), start));
  }

  private Stream<StoredEvent> snapshotEventsAfterEnd(ArchiveRecord snapshot) {
    return snapshot.events().stream().filter(event -> event.index() > size);
  }

  private void writeKept(Iterator<StoredEvent> remaining) throws IOException {
    for (int count = 0; count < TilePath.FULL_WIDTH && remaining.hasNext(); count++) {
      CanonicalEvent event = CanonicalEvent.of(remaining.next());
      keptGaps.set(Math.toIntExact(keptTree.size()), event.payload() == null);
      keptTree.append(event.leafHash());
      out.write(ExportLines.keptEvent(event.event().toBytes(), event.payload()));
    }
    if (!remaining.hasNext()) {
      pendingKept = null;
      out.write(
          ExportLines.seal(
              signer,
              archivedIndex,
              keptTree.root(),
              ExportLines.gaps(signer, checkpoint.root(), ExportLines.KEPT_GROUP, keptGaps)));
      writeLeadingTiles();
    }
  }

  /** Writes the hashes of the full tiles (level 1), then the line of the last, partial tile. */
  private void writeLeadingTiles() throws IOException {
    long fullTiles = size / TilePath.FULL_WIDTH;
    for (long tileNumber = archivedIndex / TilePath.FULL_WIDTH; tileNumber < fullTiles; ) {
      TilePath tile = TilePath.containing(tileNumber, fullTiles);
      byte[] hashes = files.tile(1, tile);
      int skipped = (int) (tileNumber % TilePath.FULL_WIDTH);
      out.write(
          ExportLines.tile(
              1, tile, Arrays.copyOfRange(hashes, skipped * Hash.BYTES, hashes.length), ""));
      tileNumber += tile.width() - skipped;
    }
    int partialWidth = (int) (size % TilePath.FULL_WIDTH);
    if (partialWidth > 0) {
      lastTileEvents = writeTile(fullTiles, partialWidth);
    }
    writtenIndex = archivedIndex;
  }

  private void writeEvents() throws IOException {
    List<CanonicalEvent> events =
        size - writtenIndex < TilePath.FULL_WIDTH
            ? lastTileEvents
            : writeTile(writtenIndex / TilePath.FULL_WIDTH, TilePath.FULL_WIDTH);
    for (CanonicalEvent event : events) {
      out.write(ExportLines.event(event.event().toBytes(), event.payload()));
    }
    writtenIndex += events.size();
  }

  /** Writes the line of a tile of leaf hashes (level 0), and returns its events. */
  private List<CanonicalEvent> writeTile(long tileNumber, int width) throws IOException {
    List<CanonicalEvent> events = new ArrayList<>();
    new LogPages(log).read(tileNumber * TilePath.FULL_WIDTH + 1, width, events::add);
    BitSet emptied = new BitSet();
    IntStream.range(0, width).filter(at -> events.get(at).payload() == null).forEach(emptied::set);
    TilePath tile = new TilePath(tileNumber, width);
    String gaps = ExportLines.gaps(signer, checkpoint.root(), tile.toString(), emptied);
    out.write(ExportLines.tile(0, tile, files.tile(0, tile), gaps));
    return events;
  }
}
