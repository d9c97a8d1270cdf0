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
 * it, and "gaps" are events whose content was removed. Holds at most 512 events in memory. Not
 * thread-safe.
 */
public final class Export {
  private final long size;
  private final long after;
  private final Checkpoint checkpoint;
  private final SignerKey signer;
  private final TreeFiles files;
  private final EventLog log;
  private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
  private final GZIPOutputStream out;
  private final CompactRange keptSoFar = CompactRange.empty();

  /** The kept events that remain to be written; null outside that section of the file. */
  private @Nullable Iterator<StoredEvent> kept;

  private final BitSet keptGaps = new BitSet();

  /** The events of the last, partial tile. Read early, because the tile's line signs their gaps. */
  private List<LoggedRecord> rest = List.of();

  /** The index of the last written event; -1 before the header, and size + 1 at the end. */
  private long written = -1;

  Export(Checkpoint checkpoint, SignerKey signer, TreeFiles files, EventLog log) {
    this.size = checkpoint.size();
    this.after = log.archived();
    this.checkpoint = checkpoint;
    this.signer = signer;
    this.files = files;
    this.log = log;
    if (after > size) {
      throw TreeUnavailableException.archived(after);
    }
    try {
      this.out = new GZIPOutputStream(piece);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the next chunk, which may have length 0; empty at the end. Reads from disk. */
  public Optional<byte[]> next() {
    if (written > size) {
      return Optional.empty();
    }
    try {
      if (kept != null) {
        writeKept(kept);
      } else if (written < 0) {
        begin();
      } else if (written < size) {
        writeEvents();
      } else {
        out.finish();
        written++;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] bytes = piece.toByteArray();
    piece.reset();
    return Optional.of(bytes);
  }

  private void begin() throws IOException {
    if (after == 0) {
      writeHead(ExportStart.FIRST_EVENT);
      writeTrunk();
      return;
    }
    ArchiveRecord record = ArchiveRecord.in(log, after);
    String key = record.archived().signer();
    writeHead(
        new ExportStart(
            files.rangeAt(after),
            record.archived().piece(),
            key == null ? null : VerifierKey.parse(key)));
    kept =
        Stream.concat(
                log.kept().takeWhile(event -> event.index() <= after), recordUnlessInRange(record))
            .iterator();
  }

  private void writeHead(ExportStart start) throws IOException {
    out.write(
        ExportLines.head(
            signer.verifier(), ExportLines.checkpoint(signer, checkpoint, start), start));
  }

  private Stream<StoredEvent> recordUnlessInRange(ArchiveRecord record) {
    return record.events().stream().filter(event -> event.index() > size);
  }

  private void writeKept(Iterator<StoredEvent> left) throws IOException {
    for (int count = 0; count < TilePath.WIDTH && left.hasNext(); count++) {
      LoggedRecord event = LoggedRecord.of(left.next());
      keptGaps.set(Math.toIntExact(keptSoFar.size()), event.payload() == null);
      keptSoFar.append(event.leaf());
      out.write(ExportLines.kept(event.event().toBytes(), event.payload()));
    }
    if (!left.hasNext()) {
      kept = null;
      out.write(
          ExportLines.seal(
              signer,
              after,
              keptSoFar.root(),
              ExportLines.gaps(signer, checkpoint.root(), ExportLines.KEPT_GROUP, keptGaps)));
      writeTrunk();
    }
  }

  private void writeTrunk() throws IOException {
    long full = size / TilePath.WIDTH;
    for (long block = after / TilePath.WIDTH; block < full; ) {
      TilePath tile = TilePath.around(block, full);
      byte[] hashes = files.tile(1, tile);
      int skipped = (int) (block % TilePath.WIDTH);
      out.write(
          ExportLines.tile(
              1, tile, Arrays.copyOfRange(hashes, skipped * Hash.BYTES, hashes.length), ""));
      block += tile.width() - skipped;
    }
    int left = (int) (size % TilePath.WIDTH);
    if (left > 0) {
      rest = writeTile(full, left);
    }
    written = after;
  }

  private void writeEvents() throws IOException {
    List<LoggedRecord> events =
        size - written < TilePath.WIDTH
            ? rest
            : writeTile(written / TilePath.WIDTH, TilePath.WIDTH);
    for (LoggedRecord event : events) {
      out.write(ExportLines.event(event.event().toBytes(), event.payload()));
    }
    written += events.size();
  }

  /** Writes the line of a tile of leaf hashes (level 0), and returns its events. */
  private List<LoggedRecord> writeTile(long block, int width) throws IOException {
    List<LoggedRecord> events = new ArrayList<>();
    new LogPages(log).read(block * TilePath.WIDTH + 1, width, events::add);
    BitSet emptied = new BitSet();
    IntStream.range(0, width).filter(at -> events.get(at).payload() == null).forEach(emptied::set);
    TilePath tile = new TilePath(block, width);
    String gaps = ExportLines.gaps(signer, checkpoint.root(), tile.toString(), emptied);
    out.write(ExportLines.tile(0, tile, files.tile(0, tile), gaps));
    return events;
  }
}
