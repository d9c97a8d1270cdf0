package io.skep.agent.copy;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The sender's record of the receiver's copy of a tree after a pass, in temporary files. The
 * entries are in the order of a sorted {@link Walk}: a directory, its contents, and an end marker.
 * A pool ID numbers the extra hard link that the receiver keeps to a large or hard-linked file.
 */
final class Index implements Closeable {
  private final Scratch entries;

  /** Maps the sender's inode of each pooled file to the offset of its first entry, plus 1. */
  private final DiskMap pooled;

  private long highestPooled;

  Index(Path folder) throws IOException {
    entries = new Scratch(folder);
    pooled = new DiskMap(folder);
  }

  void add(Entry entry) throws IOException {
    if (entry.pooled() != 0 && entry.stamp().inode() != 0) {
      pooled.put(entry.stamp().inode(), entries.end() + 1);
    }
    highestPooled = Math.max(highestPooled, entry.pooled());
    entry.write(entries.out());
  }

  void endDirectory() throws IOException {
    Entry.writeEnd(entries.out());
  }

  /** Returns the entry of the pooled file that was copied from this inode, or null. */
  @Nullable Entry ofInode(long inode) throws IOException {
    long position = pooled.get(inode);
    return position == 0 ? null : Entry.read(entries.from(position - 1, 256));
  }

  long highestPooled() {
    return highestPooled;
  }

  /** Returns a cursor at the first entry, which is the root's. */
  Cursor read() throws IOException {
    return new Cursor(entries.from(0, 32 * 1024));
  }

  @Override
  public void close() throws IOException {
    try (entries) {
      pooled.close();
    }
  }

  static final class Cursor {
    private final DataInputStream in;
    private @Nullable Entry next;
    private boolean hasLooked;

    private Cursor(DataInputStream in) {
      this.in = in;
    }

    /** Returns the next entry of the current directory, or null at its end. */
    @Nullable Entry peek() throws IOException {
      if (!hasLooked) {
        next = Entry.read(in);
        hasLooked = true;
      }
      return next;
    }

    /** Like {@link #peek}, but advances: past a file or an end marker, or into a directory. */
    @Nullable Entry take() throws IOException {
      Entry taken = peek();
      hasLooked = false;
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
