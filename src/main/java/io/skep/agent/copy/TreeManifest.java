package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Lists the receiver's copy of a directory tree, with its files' chunk hashes, for the sender. This
 * is needed if either side has forgotten the previous pass of the copy, or that pass was aborted.
 * The receiver reads its whole copy, but data that is already correct is not sent again.
 */
final class TreeManifest implements TreeWalk.Visitor {
  private final Directory pool;
  private final ChunkReader reader;
  private final DataOutputStream out;

  private TreeManifest(Directory pool, ChunkReader reader, DataOutputStream out) {
    this.pool = pool;
    this.reader = reader;
    this.out = out;
  }

  /**
   * Writes the listing. Refills the directory {@code pool} with an extra hard link to each large or
   * hard-linked file, named by its inode number (pool ID), so that the file can get new names.
   */
  static void write(Directory root, Directory pool, Path scratchDir, DataOutputStream out)
      throws IOException {
    Trees.deleteContents(pool);
    try (ChunkReader reader = new ChunkReader()) {
      TreeWalk.sorted(root, scratchDir, new TreeManifest(pool, reader, out));
    }
  }

  /** Reads a listing into an empty index, and its chunk hashes into {@code chunkLists}. */
  static void read(DataInputStream in, Index index, ScratchFile chunkLists) throws IOException {
    int depth = 0;
    do {
      Entry entry = Entry.read(in);
      if (entry == null) {
        index.endDirectory();
        depth--;
        continue;
      }
      long chunkListOffset =
          entry.chunkListOffset() == Entry.HARD_LINK ? Entry.HARD_LINK : chunkLists.size();
      if (entry.type() == FileStatus.S_IFREG && chunkListOffset != Entry.HARD_LINK) {
        for (FileChunk chunk = FileChunk.read(in); chunk != null; chunk = FileChunk.read(in)) {
          chunk.write(chunkLists.appendStream());
        }
        FileChunk.writeEnd(chunkLists.appendStream());
      }
      index.add(
          new Entry(
              entry.name(),
              entry.type(),
              entry.size(),
              entry.linkTarget(),
              chunkListOffset,
              entry.poolId(),
              Entry.ChangeStamp.NONE));
      depth += entry.isDirectory() ? 1 : 0;
    } while (depth > 0);
  }

  @Override
  public void enter(Directory directory, String name, FileStatus status) throws IOException {
    writeEntry(name, status, "", 0, 0);
  }

  @Override
  public void leave(Directory directory, @Nullable Directory parent, String name)
      throws IOException {
    Entry.writeEnd(out);
  }

  @Override
  public void file(Directory parent, String name, FileStatus status) throws IOException {
    long poolId = Entry.belongsInPool(status) ? status.inode() : 0;
    if (poolId != 0 && pool.status(Long.toString(poolId)) != null) {
      writeEntry(name, status, "", Entry.HARD_LINK, poolId);
      return;
    }
    if (poolId != 0) {
      parent.link(name, pool, Long.toString(poolId));
    }
    try (Inode inode = parent.openPath(name)) {
      if (inode == null) {
        throw new FileException("it was removed from the copy");
      }
      String linkTarget = status.type() == FileStatus.S_IFLNK ? inode.readLink() : "";
      writeEntry(name, status, linkTarget, 0, poolId);
      if (status.isRegular()) {
        writeChunkHashes(inode, status);
      }
    }
  }

  private void writeChunkHashes(Inode inode, FileStatus status) throws IOException {
    try (Inode file = inode.open(false)) { // read-only
      // Read from the disk, because after a failed write the page cache still has the new data.
      file.dropCachedPages();
      reader.begin(status);
      for (FileChunk chunk = reader.next(file); chunk != null; chunk = reader.next(file)) {
        chunk.write(out);
      }
      FileChunk.writeEnd(out);
    }
  }

  private void writeEntry(
      String name, FileStatus status, String linkTarget, long chunkListOffset, long poolId)
      throws IOException {
    new Entry(
            name,
            status.type(),
            Entry.sizeOf(status),
            linkTarget,
            chunkListOffset,
            poolId,
            Entry.ChangeStamp.NONE)
        .write(out);
  }
}
