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
 * Sends one tree to a {@link TreeReceiver}, and remembers between passes what that has. After a
 * failed pass it remembers nothing, and asks. For one thread at a time.
 */
public final class TreeSender implements Closeable {
  /**
   * What one pass is to do.
   *
   * @param last whether the tree is at rest and the copy must be exact; a change is then an error
   * @param progress gets the size on the disk of each part of the tree that has been dealt with
   */
  public record Pass(Path root, boolean last, Owners owners, LongConsumer progress) {}

  private final Path scratch;
  private final InstantSource clock;
  private @Nullable Index index;
  private @Nullable Scratch pieces;
  private long lastPass;

  /**
   * Creates one that knows nothing yet.
   *
   * @param scratch a folder on a disk, which needs about 200 bytes for each file and a thousandth
   *     of the tree's size
   * @param clock that by which the kernel stamps files
   */
  public TreeSender(Path scratch, InstantSource clock) {
    this.scratch = scratch;
    this.clock = clock;
  }

  /** Returns when the receiver has the tree on its disk. The streams should be buffered. */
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
        root.inode().syncFileSystem(); // Much faster than writing back each new file by itself.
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

  /** Forgets the last pass, and frees its files. */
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
