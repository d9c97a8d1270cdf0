package io.skep.audit.eventtree;

import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.ExportLines;
import io.skep.audit.proof.ExportStart;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.TilePath;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes an export piece by piece, see {@link ExportLines}. Needs the memory of 256 events. Not
 * thread-safe.
 */
public final class Export {
  private final long size;
  private final long after;
  private final String checkpoint;
  private final SignerKey signer;
  private final TreeFiles files;
  private final EventLog log;
  private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
  private final GZIPOutputStream out;
  private final CompactRange keptSoFar = CompactRange.empty();

  /** The events outside of the range that are still to be written; null at all other times. */
  private @Nullable Iterator<StoredEvent> kept;

  private long written = -1;

  Export(long size, String checkpoint, SignerKey signer, TreeFiles files, EventLog log) {
    this.size = size;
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

  /** Returns the next bytes of the file, which may be none; empty at its end. Reads from disk. */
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
      out.write(ExportLines.head(signer.verifier(), checkpoint));
      writeTrunk();
      return;
    }
    ArchiveRecord record = ArchiveRecord.in(log, after);
    out.write(
        ExportLines.head(
            signer.verifier(),
            checkpoint,
            new ExportStart(files.rangeAt(after), record.archived().piece())));
    kept =
        Stream.concat(
                log.kept().takeWhile(event -> event.index() <= after), recordUnlessInRange(record))
            .iterator();
  }

  private Stream<StoredEvent> recordUnlessInRange(ArchiveRecord record) {
    return record.events().stream().filter(event -> event.index() > size);
  }

  private void writeKept(Iterator<StoredEvent> left) throws IOException {
    for (int count = 0; count < TilePath.WIDTH && left.hasNext(); count++) {
      LoggedRecord event = LoggedRecord.of(left.next());
      keptSoFar.append(event.leaf());
      out.write(ExportLines.kept(event.event().toBytes(), event.payload()));
    }
    if (!left.hasNext()) {
      kept = null;
      out.write(ExportLines.seal(signer, after, keptSoFar.root()));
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
              1, tile, Arrays.copyOfRange(hashes, skipped * Hash.BYTES, hashes.length)));
      block += tile.width() - skipped;
    }
    int rest = (int) (size % TilePath.WIDTH);
    if (rest > 0) {
      write(0, new TilePath(full, rest));
    }
    written = after;
  }

  private void writeEvents() throws IOException {
    int count = (int) Math.min(TilePath.WIDTH, size - written);
    if (count == TilePath.WIDTH) {
      write(0, new TilePath(written / TilePath.WIDTH, count));
    }
    new LogPages(log)
        .read(
            written + 1,
            count,
            event -> {
              try {
                out.write(ExportLines.event(event.event().toBytes(), event.payload()));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    written += count;
  }

  private void write(int level, TilePath tile) throws IOException {
    out.write(ExportLines.tile(level, tile, files.tile(level, tile)));
  }
}
