package io.skep.audit.eventtree;

import io.skep.audit.proof.ExportLines;
import io.skep.audit.proof.TilePath;
import io.skep.audit.proof.VerifierKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/**
 * Writes an export piece by piece, see {@link ExportLines}. Needs the memory of 256 events. Not
 * thread-safe.
 */
public final class Export {
  private final long size;
  private final String checkpoint;
  private final VerifierKey key;
  private final TreeFiles files;
  private final LogPages log;
  private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
  private final GZIPOutputStream out;
  private long written = -1;

  Export(long size, String checkpoint, VerifierKey key, TreeFiles files, LogPages log) {
    this.size = size;
    this.checkpoint = checkpoint;
    this.key = key;
    this.files = files;
    this.log = log;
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
      if (written < 0) {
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
    out.write(ExportLines.head(key, checkpoint));
    long full = size / TilePath.WIDTH;
    for (long tile = 0; tile * TilePath.WIDTH < full; tile++) {
      write(1, new TilePath(tile, (int) Math.min(TilePath.WIDTH, full - tile * TilePath.WIDTH)));
    }
    int rest = (int) (size % TilePath.WIDTH);
    if (rest > 0) {
      write(0, new TilePath(full, rest));
    }
    written = 0;
  }

  private void writeEvents() throws IOException {
    int count = (int) Math.min(TilePath.WIDTH, size - written);
    if (count == TilePath.WIDTH) {
      write(0, new TilePath(written / TilePath.WIDTH, count));
    }
    log.read(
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
