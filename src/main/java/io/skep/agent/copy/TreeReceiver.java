package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a copy of the tree of a {@link TreeSender}. It remembers the last pass only in memory, so
 * after a crash or a failed pass it looks at what is really on its disk. For one thread at a time.
 */
public final class TreeReceiver {
  private final Path root;
  private final Path pool;
  private final Path scratch;
  private long lastPass;

  /**
   * Creates one for a copy that may exist already. Nobody else may change the two directories.
   *
   * @param pool a directory on the root's mount, outside the tree, for further names of some files;
   *     it must be deleted before the copy is used
   * @param scratch a folder on a disk, for sorting large directories
   */
  public TreeReceiver(Path root, Path pool, Path scratch) {
    this.root = root;
    this.pool = pool;
    this.scratch = scratch;
  }

  /** Takes one pass, and returns when the copy is on the disk. The streams should be buffered. */
  public void receive(InputStream in, OutputStream out) throws IOException {
    take(new DataInputStream(in), new DataOutputStream(out), true);
  }

  /** Takes one pass without changing the copy, and fails if it would have to. */
  public void compare(InputStream in, OutputStream out) throws IOException {
    take(new DataInputStream(in), new DataOutputStream(out), false);
  }

  private void take(DataInputStream in, DataOutputStream out, boolean mayChange)
      throws IOException {
    boolean remembers = in.readLong() == lastPass && lastPass != 0 && Files.exists(pool);
    long next = in.readLong();
    boolean last = in.readBoolean();
    lastPass = 0;
    Files.createDirectories(root);
    Files.createDirectories(pool);
    try (Kernel kernel = new Kernel();
        Directory tree = Directory.open(kernel, root);
        Directory pooled = Directory.open(kernel, pool)) {
      out.writeBoolean(remembers);
      if (!remembers) {
        Description.write(tree, pooled, scratch, out);
      }
      out.flush();
      try (ContentReceiver content = new ContentReceiver(in, tree.inode(), mayChange)) {
        new Steps(in, pooled, content, last).run(tree);
      }
      Walk.unsorted(pooled, TreeReceiver::removeIfUnused);
      tree.inode().syncFileSystem();
    }
    out.writeLong(next);
    out.flush();
    lastPass = next;
  }

  private static void removeIfUnused(Directory pool, String name, Status status)
      throws IOException {
    if (status.links() == 1) {
      pool.removeFile(name);
    }
  }
}
