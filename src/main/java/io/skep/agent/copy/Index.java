package io.skep.agent.copy;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What the sender knows of the receiver's copy after a pass, in scratch files. The entries are in
 * the order of a sorted {@link Walk}: a directory, what is in it, and an end mark.
 */
final class Index implements Closeable {
  private final Scratch entries;

  /** One more than the position of each pooled file's first entry, by the sender's inode. */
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

  /** Returns the entry of the pooled file that was made from this inode, or null. */
  @Nullable Entry ofInode(long inode) throws IOException {
    long position = pooled.get(inode);
    return position == 0 ? null : Entry.read(entries.from(position - 1, 256));
  }

  long highestPooled() {
    return highestPooled;
  }

  /** Reads the entries from the first, which is the root's. */
  Cursor read() throws IOException {
    return new Cursor(entries.from(0, 32 * 1024));
  }

  @Override
  public void close() throws IOException {
    try (entries) {
      pooled.close();
    }
  }

  /** A place among the entries. */
  static final class Cursor {
    private final DataInputStream in;
    private @Nullable Entry next;
    private boolean hasLooked;

    private Cursor(DataInputStream in) {
      this.in = in;
    }

    /** Returns the next entry of the present directory, or null at its end. */
    @Nullable Entry peek() throws IOException {
      if (!hasLooked) {
        next = Entry.read(in);
        hasLooked = true;
      }
      return next;
    }

    /** Goes past a file or an end mark, or into a directory. */
    @Nullable Entry take() throws IOException {
      Entry taken = peek();
      hasLooked = false;
      return taken;
    }

    /** Goes past the end of the directory that was just taken. */
    void skipDirectory() throws IOException {
      for (int depth = 1; depth > 0; ) {
        Entry entry = take();
        depth += entry == null ? -1 : entry.isDirectory() ? 1 : 0;
      }
    }
  }
}
