package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Maintains a copy of the directory tree that a {@link TreeSender} sends in incremental passes. It
 * remembers the previous pass only in memory, so after a crash or a failed pass it rescans its
 * disk. For one thread at a time.
 */
public final class TreeReceiver {
  private final Path root;
  private final Path pool;
  private final Path scratchDir;
  private long previousPassId;

  /**
   * Creates a receiver for a copy that may exist already. Nothing else may change root or pool.
   *
   * @param pool a directory outside the tree but on the same mount, for extra hard links to large
   *     or hard-linked files; it must be deleted before the copy is used
   * @param scratchDir a directory on disk, for sorting large directories
   */
  public TreeReceiver(Path root, Path pool, Path scratchDir) {
    this.root = root;
    this.pool = pool;
    this.scratchDir = scratchDir;
  }

  /** Receives one pass, and returns when the copy is synced. The streams should be buffered. */
  public void receive(InputStream in, OutputStream out) throws IOException {
    runPass(new DataInputStream(in), new DataOutputStream(out), true);
  }

  /** Receives one pass without changing the copy, and fails if the copy differs. */
  public void compare(InputStream in, OutputStream out) throws IOException {
    runPass(new DataInputStream(in), new DataOutputStream(out), false);
  }

  private void runPass(DataInputStream in, DataOutputStream out, boolean mayChange)
      throws IOException {
    boolean knowsPreviousPass =
        in.readLong() == previousPassId && previousPassId != 0 && Files.exists(pool);
    long passId = in.readLong();
    boolean isFinalPass = in.readBoolean();
    previousPassId = 0;
    Files.createDirectories(root);
    Files.createDirectories(pool);
    try (Syscalls kernel = new Syscalls();
        Directory tree = Directory.open(kernel, root);
        Directory poolDirectory = Directory.open(kernel, pool)) {
      out.writeBoolean(knowsPreviousPass);
      if (!knowsPreviousPass) {
        TreeManifest.write(tree, poolDirectory, scratchDir, out);
      }
      out.flush();
      try (ContentReceiver content = new ContentReceiver(in, tree.inode(), mayChange)) {
        new CopyStepExecutor(in, poolDirectory, content, isFinalPass).run(tree);
      }
      TreeWalk.unsorted(poolDirectory, TreeReceiver::removeIfUnused);
      tree.inode().syncFileSystem();
    }
    out.writeLong(passId);
    out.flush();
    previousPassId = passId;
  }

  private static void removeIfUnused(Directory pool, String name, FileStatus status)
      throws IOException {
    if (status.links() == 1) { // only the pool still links to the file
      pool.removeFile(name);
    }
  }
}
