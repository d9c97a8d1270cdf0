package io.skep.agent.host;

import static java.util.function.Predicate.not;

import io.skep.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tells which other nodes have a Skep daemon on this host. While it runs, each daemon locks a file
 * in a tmpfs directory that is named after its node.
 *
 * <p>A node whose daemon has ever run alongside this one counts as live until the host reboots, so
 * that its containers are not stopped as leftovers while that daemon restarts. The daemon that
 * starts later writes a marker file for both.
 */
public final class HostDaemons {
  /** The name of the {@link TmpfsDirectory} that all daemons of a host share. */
  public static final String DIRECTORY_NAME = "daemons";

  private static final String MARKER_PREFIX = "seen-by-";

  private final NodeId self;
  private final TmpfsDirectory tmpfs;

  /** Whether another daemon runs overlay networks: the only sign of a release without locks. */
  private final BooleanSupplier otherHasNetworks;

  public HostDaemons(NodeId self, TmpfsDirectory tmpfs, BooleanSupplier otherHasNetworks) {
    this.self = self;
    this.tmpfs = tmpfs;
    this.otherHasNetworks = otherHasNetworks;
  }

  /** Holds this node's lock, which marks it as live, until the thread is interrupted. */
  public Void holdLock() throws IOException, InterruptedException {
    Optional<Path> directory = tmpfs.create(self.value());
    CountDownLatch never = new CountDownLatch(1);
    while (directory.isPresent()) {
      try (FileChannel file = openLockFile(directory.get())) {
        var _ = file.lock();
        try (Stream<Path> all = Files.list(directory.get().getParent())) {
          // Called for its side effect: it writes the markers for the daemons that already run.
          all.filter(not(directory.get()::equals)).forEach(each -> isLive("" + each.getFileName()));
        }
        never.await();
      } catch (OverlappingFileLockException e) {
        // The previous agent of this process is still stopping.
        var _ = never.await(1, TimeUnit.SECONDS);
      }
    }
    return null;
  }

  /** Whether another node is live on this host; also true if that cannot be determined. */
  public synchronized boolean isLive(String node) {
    if (!node.matches("\\w{1,64}")) {
      return true;
    }
    try {
      Path directory = tmpfs.create(node).orElse(null);
      if (directory == null) {
        return true;
      }
      Path marker = directory.resolve(MARKER_PREFIX + self.value());
      if (!Files.exists(marker) && (otherHasNetworks.getAsBoolean() || isLocked(directory))) {
        Files.write(
            tmpfs.create(self.value()).orElseThrow().resolve(MARKER_PREFIX + node), new byte[0]);
        Files.write(marker, new byte[0]);
      }
      return Files.exists(marker);
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  private static boolean isLocked(Path directory) throws IOException {
    try (FileChannel file = openLockFile(directory)) {
      return file.tryLock() == null;
    } catch (OverlappingFileLockException e) {
      return true;
    }
  }

  private static FileChannel openLockFile(Path directory) throws IOException {
    return FileChannel.open(
        directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }
}
