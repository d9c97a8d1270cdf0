package io.skep.agent.store;

import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The files of the agent's store. A file is replaced atomically and synced, so that after a crash
 * either the old or the new version is there. Thread-safe.
 *
 * <p>A change that the disk refuses is kept in memory until {@link #retryWrites} can write it,
 * because a full disk must not block what would free it. There is at most one such change for each
 * file.
 */
public final class StoreFiles {
  private static final Logger LOG = LoggerFactory.getLogger(StoreFiles.class);
  private static final String PROBE_FILE = "probe";

  private final Path directory;

  /** The new content of each file that is out of date; empty if it is to be deleted. */
  private final Map<String, Optional<byte[]>> unwritten = new ConcurrentHashMap<>();

  /** Striped locks, which keep {@link #retryWrites} from overwriting a newer version of a file. */
  private final List<ReentrantLock> locks = Stream.generate(ReentrantLock::new).limit(64).toList();

  private final AtomicBoolean failing = new AtomicBoolean();
  private volatile Runnable scheduleRetry = () -> {};

  StoreFiles(Path directory) {
    this.directory = directory;
  }

  /** Sets the action that schedules a call of {@link #retryWrites} whenever one is needed. */
  public void onFailure(Runnable scheduler) {
    scheduleRetry = scheduler;
  }

  /** Returns the latest content of a file, written or not; empty if there is no such file. */
  Optional<byte[]> read(String name) throws IOException {
    Optional<byte[]> newer = unwritten.get(name);
    if (newer != null) {
      return newer;
    }
    Path file = directory.resolve(name);
    return Files.exists(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
  }

  /** Replaces a file; returns the error if the content is only in memory for now. */
  Optional<String> write(String name, byte[] content) {
    return change(name, Optional.of(content));
  }

  void delete(String name) {
    change(name, Optional.empty());
  }

  private Optional<String> change(String name, Optional<byte[]> content) {
    ReentrantLock lock = lock(name);
    lock.lock();
    try {
      apply(name, content);
      unwritten.remove(name);
      return Optional.empty();
    } catch (IOException e) {
      unwritten.put(name, content);
      String error = "cannot write to " + directory + ": " + reason(e);
      if (failing.compareAndSet(false, true)) {
        // A stopping node interrupts its writes, which is no disk failure.
        LOG.atLevel(e instanceof ClosedByInterruptException ? Level.DEBUG : Level.ERROR)
            .log("{}; until that works again, this node stops tasks but starts none", error);
        scheduleRetry.run();
      }
      return Optional.of(error);
    } finally {
      lock.unlock();
    }
  }

  /** Retries the failed changes; returns whether the disk accepts writes again. */
  public boolean retryWrites() {
    try {
      flush();
      // Test a real write, because the changes may all be deletions, which succeed on a full disk.
      apply(PROBE_FILE, Optional.of(new byte[1]));
      apply(PROBE_FILE, Optional.empty());
    } catch (IOException e) {
      scheduleRetry.run();
      return false;
    }
    failing.set(false);
    if (!unwritten.isEmpty()) {
      if (failing.compareAndSet(false, true)) {
        scheduleRetry.run();
      }
      return false;
    }
    LOG.info("can write to {} again", directory);
    return true;
  }

  private void flush() throws IOException {
    for (String name : List.copyOf(unwritten.keySet())) {
      ReentrantLock lock = lock(name);
      lock.lock();
      try {
        Optional<byte[]> content = unwritten.get(name);
        if (content != null) {
          apply(name, content);
          unwritten.remove(name);
        }
      } finally {
        lock.unlock();
      }
    }
  }

  private ReentrantLock lock(String name) {
    return locks.get(Math.floorMod(name.hashCode(), locks.size()));
  }

  private void apply(String name, Optional<byte[]> content) throws IOException {
    Path file = directory.resolve(name);
    if (content.isPresent()) {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
      AtomicFile.replace(file, content.get(), AtomicFile.PUBLIC); // mode 0644
      return;
    }
    Path temporary = AtomicFile.temporaryOf(file);
    if (Files.exists(temporary)) {
      Files.delete(temporary);
    }
    if (Files.exists(file)) {
      Files.delete(file);
      Directories.sync(directory);
    }
  }

  /** Returns the error without the file name, so that it is the same for every attempt. */
  private static String reason(IOException e) {
    String reason =
        e instanceof FileSystemException fileError ? fileError.getReason() : e.getMessage();
    return Objects.requireNonNullElse(reason, e.getClass().getSimpleName());
  }
}
