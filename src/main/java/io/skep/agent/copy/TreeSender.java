package io.skep.agent.copy;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a directory tree to a {@link TreeReceiver} in incremental passes, and remembers between
 * them what the receiver has. After a failed pass it asks the receiver for a new listing. For one
 * thread at a time.
 */
public final class TreeSender implements Closeable {
  /**
   * The parameters of one pass. {@code idMapping} translates user and group IDs.
   *
   * @param isFinal whether the tree no longer changes and the copy must be exact; a change is an
   *     error
   * @param progress receives the size on disk of each part of the tree that has been processed
   */
  public record Pass(Path root, boolean isFinal, IdMapping idMapping, LongConsumer progress) {}

  private final Path scratchDir;
  private final InstantSource clock;
  private @Nullable Index index; // What the receiver has after the previous pass.
  private @Nullable ScratchFile chunkLists; // The hashes of its files' chunks.
  private long previousPassId;

  /**
   * Creates a sender that knows nothing about the receiver yet.
   *
   * @param scratchDir a directory on disk, which needs about 200 bytes per file plus a thousandth
   *     of the tree's size
   * @param clock the clock that the kernel uses for file timestamps
   */
  public TreeSender(Path scratchDir, InstantSource clock) {
    this.scratchDir = scratchDir;
    this.clock = clock;
  }

  /** Sends one pass, and returns once the receiver has synced. The streams should be buffered. */
  public void send(Pass pass, InputStream from, OutputStream to) throws IOException {
    DataInputStream in = new DataInputStream(from);
    DataOutputStream out = new DataOutputStream(to);
    long previousId = previousPassId;
    long passId = ThreadLocalRandom.current().nextLong() | 1; // never 0, which means none
    previousPassId = 0;
    try (Syscalls kernel = new Syscalls();
        Directory root = Directory.open(kernel, pass.root())) {
      out.writeLong(previousId);
      out.writeLong(passId);
      out.writeBoolean(pass.isFinal());
      out.flush();
      ChangeStamps changeStamps = new ChangeStamps(root.inode(), clock, pass.isFinal());
      if (previousId == 0 && !pass.isFinal()) {
        root.inode().syncFileSystem(); // Much faster than writing back each new file separately.
      }
      // Reads whether the receiver remembers the previous pass.
      if (!in.readBoolean() || index == null || chunkLists == null) {
        close();
        index = new Index(scratchDir);
        chunkLists = new ScratchFile(scratchDir);
        TreeManifest.read(in, index, chunkLists);
      }
      ScratchFile lists = chunkLists;
      Index previousIndex = index;
      Index newIndex = new Index(scratchDir);
      index = newIndex;
      try (previousIndex;
          // The receiver's spare hard links (its pool) that this pass has reused.
          DiskMap claimedPoolIds = new DiskMap(scratchDir);
          ContentSender content = new ContentSender(pass, changeStamps, lists, out)) {
        FileSender files = new FileSender(previousIndex, newIndex, claimedPoolIds, content, out);
        TreeWalk.sorted(
            root,
            scratchDir,
            new TreeDiff(pass, changeStamps, previousIndex.cursor(), newIndex, files, out));
      }
      out.flush();
      if (in.readLong() != passId) {
        throw Wire.unexpected("a wrong confirmation");
      }
      previousPassId = passId;
    }
  }

  /** Forgets the previous pass, and frees the temporary files. */
  @Override
  public void close() throws IOException {
    previousPassId = 0;
    try (Index _ = index;
        ScratchFile _ = chunkLists) {
      index = null;
      chunkLists = null;
    }
  }
}
