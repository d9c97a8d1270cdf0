package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Lists the receiver's copy of a tree, with the hashes of its files' chunks, for the sender. This
 * is needed if either side has forgotten the previous pass of the copy, or that pass was aborted.
 * The receiver reads its whole copy, but data that is already correct is not sent again.
 */
final class Description implements Walk.Visitor {
  private final Directory pool;
  private final PieceReader reader;
  private final DataOutputStream out;

  private Description(Directory pool, PieceReader reader, DataOutputStream out) {
    this.pool = pool;
    this.reader = reader;
    this.out = out;
  }

  /** Writes the listing, and rebuilds the pool of extra hard links (see {@link FileSender}). */
  static void write(Directory root, Directory pool, Path scratch, DataOutputStream out)
      throws IOException {
    Trees.clear(pool);
    try (PieceReader reader = new PieceReader()) {
      Walk.sorted(root, scratch, new Description(pool, reader, out));
    }
  }

  /** Reads a listing into an empty index, and its chunk hashes into {@code chunkLists}. */
  static void read(DataInputStream in, Index index, Scratch pieces) throws IOException {
    int depth = 0;
    do {
      Entry entry = Entry.read(in);
      if (entry == null) {
        index.endDirectory();
        depth--;
        continue;
      }
      long position = entry.pieces() == Entry.ELSEWHERE ? Entry.ELSEWHERE : pieces.end();
      if (entry.type() == Status.REGULAR && position != Entry.ELSEWHERE) {
        for (Piece piece = Piece.read(in); piece != null; piece = Piece.read(in)) {
          piece.write(pieces.out());
        }
        Piece.writeEnd(pieces.out());
      }
      index.add(
          new Entry(
              entry.name(),
              entry.type(),
              entry.size(),
              entry.target(),
              position,
              entry.pooled(),
              Entry.Stamp.NONE));
      depth += entry.isDirectory() ? 1 : 0;
    } while (depth > 0);
  }

  @Override
  public void enter(Directory directory, String name, Status status) throws IOException {
    describe(name, status, "", 0, 0);
  }

  @Override
  public void leave(Directory directory, @Nullable Directory parent, String name)
      throws IOException {
    Entry.writeEnd(out);
  }

  @Override
  public void file(Directory parent, String name, Status status) throws IOException {
    long pooled = Entry.isPooled(status) ? status.inode() : 0;
    if (pooled != 0 && pool.status(Long.toString(pooled)) != null) {
      describe(name, status, "", Entry.ELSEWHERE, pooled);
      return;
    }
    if (pooled != 0) {
      parent.link(name, pool, Long.toString(pooled));
    }
    try (Inode held = parent.hold(name)) {
      if (held == null) {
        throw new FileException("it was removed from the copy");
      }
      String target = status.type() == Status.SYMBOLIC_LINK ? held.readLink() : "";
      describe(name, status, target, 0, pooled);
      if (status.isRegular()) {
        describePieces(held, status);
      }
    }
  }

  private void describePieces(Inode held, Status status) throws IOException {
    try (Inode file = held.open(false)) {
      // Read from the disk, because after a failed write the page cache still has the new data.
      file.forgetCachedPages();
      reader.begin(status);
      for (Piece piece = reader.next(file); piece != null; piece = reader.next(file)) {
        piece.write(out);
      }
      Piece.writeEnd(out);
    }
  }

  private void describe(String name, Status status, String target, long pieces, long pooled)
      throws IOException {
    new Entry(name, status.type(), Entry.sizeOf(status), target, pieces, pooled, Entry.Stamp.NONE)
        .write(out);
  }
}
