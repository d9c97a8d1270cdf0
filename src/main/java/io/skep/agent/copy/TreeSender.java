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
   * The parameters of one pass.
   *
   * @param last whether the tree no longer changes and the copy must be exact; a change is an error
   * @param progress receives the size on disk of each part of the tree that has been processed
   */
  public record Pass(Path root, boolean last, Owners owners, LongConsumer progress) {}

  private final Path scratch;
  private final InstantSource clock;
  private @Nullable Index index;
  private @Nullable Scratch pieces;
  private long lastPass;

  /**
   * Creates a sender that knows nothing about the receiver yet.
   *
   * @param scratch a directory on disk, which needs about 200 bytes per file plus a thousandth of
   *     the tree's size
   * @param clock the clock that the kernel uses for file timestamps
   */
  public TreeSender(Path scratch, InstantSource clock) {
    this.scratch = scratch;
    this.clock = clock;
  }

  /** Sends one pass, and returns once the receiver has synced. The streams should be buffered. */
  public void send(Pass pass, InputStream from, OutputStream to) throws IOException {
    DataInputStream in = new DataInputStream(from);
    DataOutputStream out = new DataOutputStream(to);
    long known = lastPass;
    long next = ThreadLocalRandom.current().nextLong() | 1;
    lastPass = 0;
    try (Kernel kernel = new Kernel();
        Directory root = Directory.open(kernel, pass.root())) {
      out.writeLong(known);
      out.writeLong(next);
      out.writeBoolean(pass.last());
      out.flush();
      Stamps stamps = new Stamps(root.inode(), clock, pass.last());
      if (known == 0 && !pass.last()) {
        root.inode().syncFileSystem(); // Much faster than writing back each new file separately.
      }
      if (!in.readBoolean() || index == null || pieces == null) {
        close();
        index = new Index(scratch);
        pieces = new Scratch(scratch);
        Description.read(in, index, pieces);
      }
      Scratch lists = pieces;
      Index before = index;
      Index after = new Index(scratch);
      index = after;
      try (before;
          DiskMap claimed = new DiskMap(scratch);
          ContentSender content = new ContentSender(pass, stamps, lists, out)) {
        FileSender files = new FileSender(before, after, claimed, content, out);
        Walk.sorted(root, scratch, new Comparison(pass, stamps, before.read(), after, files, out));
      }
      out.flush();
      if (in.readLong() != next) {
        throw Wire.unexpected("a wrong confirmation");
      }
      lastPass = next;
    }
  }

  /** Forgets the previous pass, and frees the temporary files. */
  @Override
  public void close() throws IOException {
    lastPass = 0;
    try (Index _ = index;
        Scratch _ = pieces) {
      index = null;
      pieces = null;
    }
  }
}
