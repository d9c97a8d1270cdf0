package io.skep.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Replaces a file through a temporary one, so that readers see the old content or the new, never a
 * mix. For content that is no array, {@link #open} one, write to {@link #temporary}, and {@link
 * #commit}; closing it before that keeps the old content.
 *
 * <p>The directory must exist, so that a late write cannot bring back one that was removed.
 */
public final class AtomicFile implements Closeable {
  /** Mode 0600: only the owner can read the file. */
  public static final String PRIVATE = "rw-------";

  /** Mode 0644, less the umask: every user who can enter the directory can read the file. */
  public static final String PUBLIC = "rw-r--r--";

  /** Writers of one file take turns, because they share its temporary file. */
  private static final List<Object> LOCKS = Stream.generate(Object::new).limit(256).toList();

  private final Path file;
  private final Path temporary;
  private final FileChannel channel;

  private AtomicFile(Path file, Path temporary, String permissions) throws IOException {
    this.file = file;
    this.temporary = temporary;
    this.channel =
        FileChannel.open(
            temporary,
            Set.of(CREATE, TRUNCATE_EXISTING, WRITE, LinkOption.NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
  }

  /** Replaces the file's content, which is on the disk when this returns. Thread-safe. */
  public static void replace(Path file, byte[] content, String permissions) throws IOException {
    synchronized (LOCKS.get(Math.floorMod(file.hashCode(), LOCKS.size()))) {
      try (AtomicFile next = open(file, permissions)) {
        Files.write(next.temporary, content);
        next.commit();
      }
    }
  }

  /** Begins to replace a file of the daemon. One file must have only one writer at a time. */
  public static AtomicFile open(Path file, String permissions) throws IOException {
    return new AtomicFile(file, temporaryOf(file), permissions);
  }

  /**
   * Begins to replace a private file for a command. The temporary file gets an unused name, since
   * any other may be taken by the user, and is deleted also if the command is interrupted.
   */
  public static AtomicFile openForUser(Path file) throws IOException {
    Path temporary = Files.createTempFile(Directories.parent(file), ".skep-", ".part");
    temporary.toFile().deleteOnExit();
    return new AtomicFile(file, temporary, PRIVATE);
  }

  /**
   * Begins to replace a file that other hosts may write too. The temporary file gets an unused
   * name, which ends with {@code .new}.
   */
  public static AtomicFile openShared(Path file, String permissions) throws IOException {
    Path own = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID());
    return new AtomicFile(file, temporaryOf(own), permissions);
  }

  /** The temporary file of {@link #open}. The next write reuses one that a crash has left. */
  public static Path temporaryOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  /** The empty file to which the caller writes the new content. */
  public Path temporary() {
    return temporary;
  }

  /** Puts the new content on the disk, without replacing the old yet. */
  public void sync() throws IOException {
    channel.force(true);
  }

  /** Replaces the file without a sync, which suits files in memory and caches that are checked. */
  public void rename() throws IOException {
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Replaces the file so that the new content survives a power cut. */
  public void commit() throws IOException {
    sync();
    Directories.move(temporary, file);
  }

  /** Deletes the temporary file if it is still there, as after a write to a full disk. */
  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(temporary);
    }
  }
}
