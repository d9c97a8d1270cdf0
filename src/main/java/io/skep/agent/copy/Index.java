package io.skep.agent.copy;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The sender's record of the receiver's copy of a directory tree after a round of copying. It is
 * kept in temporary files, in the order of a sorted {@link TreeWalk}: a directory, its contents,
 * and an end marker. The receiver keeps an extra hard link to each large or hard-linked file; such
 * a file is "pooled", and its pool ID numbers that link.
 */
final class Index implements Closeable {
  private final ScratchFile entries;

  /** Maps the sender's inode of each pooled file to the offset of its first entry, plus 1. */
  private final DiskMap offsetByInode;

  private long maxPoolId;

  Index(Path scratchDir) throws IOException {
    entries = new ScratchFile(scratchDir);
    offsetByInode = new DiskMap(scratchDir);
  }

  void add(Entry entry) throws IOException {
    if (entry.poolId() != 0 && entry.stamp().inode() != 0) {
      offsetByInode.put(entry.stamp().inode(), entries.size() + 1);
    }
    maxPoolId = Math.max(maxPoolId, entry.poolId());
    entry.write(entries.appendStream());
  }

  void endDirectory() throws IOException {
    Entry.writeEnd(entries.appendStream());
  }

  /** Returns the entry of the pooled file that was copied from this inode, or null. */
  @Nullable Entry findPooled(long inode) throws IOException {
    long position = offsetByInode.get(inode);
    return position == 0 ? null : Entry.read(entries.readFrom(position - 1, 256));
  }

  long maxPoolId() {
    return maxPoolId;
  }

  /** Returns a cursor at the first entry, which is the root's. */
  Cursor cursor() throws IOException {
    return new Cursor(entries.readFrom(0, 32 * 1024));
  }

  @Override
  public void close() throws IOException {
    try (entries) {
      offsetByInode.close();
    }
  }

  static final class Cursor {
    private final DataInputStream in;
    private @Nullable Entry next;
    private boolean hasPeeked;

    private Cursor(DataInputStream in) {
      this.in = in;
    }

    /** Returns the next entry of the current directory, or null at its end. */
    @Nullable Entry peek() throws IOException {
      if (!hasPeeked) {
        next = Entry.read(in);
        hasPeeked = true;
      }
      return next;
    }

    /** Like {@link #peek}, but advances: past a file or an end marker, or into a directory. */
    @Nullable Entry take() throws IOException {
      Entry taken = peek();
      hasPeeked = false;
      return taken;
    }

    /** Skips the contents of the directory that was just taken. */
    void skipDirectory() throws IOException {
      for (int depth = 1; depth > 0; ) {
        Entry entry = take();
        depth += entry == null ? -1 : entry.isDirectory() ? 1 : 0;
      }
    }
  }
}
