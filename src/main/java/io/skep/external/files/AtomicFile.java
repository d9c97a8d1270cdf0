package io.skep.external.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Replaces a file by renaming a temporary file, so that readers see the old content or the new,
 * never a mix. To stream content, call {@link #open}, write to {@link #out}, and {@link #commit};
 * closing without a commit keeps the old content.
 *
 * <p>The content is written through one descriptor, which is closed before the rename. A mounted
 * object store bucket uploads a file whenever a descriptor is closed, so a second descriptor would
 * overwrite the content later. Files outside the data directory may be on such a mount, and are
 * therefore read back and verified before and after the rename.
 *
 * <p>The directory must exist, so that a late write cannot re-create a removed directory.
 */
public final class AtomicFile implements Closeable {
  public static final String PRIVATE = "rw-------";

  /** Mode 0644, less the umask: every user who can enter the directory can read the file. */
  public static final String PUBLIC = "rw-r--r--";

  /** Striped locks that serialize the writers of a file, who share its temporary file. */
  private static final List<Object> LOCKS = Stream.generate(Object::new).limit(256).toList();

  private final Path file;
  private final Path temporary;
  private final FileChannel channel;
  private final boolean verifyWrites;
  private final CRC32C checksum = new CRC32C();
  private long size;

  private AtomicFile(Path file, Path temporary, String permissions, boolean verifyWrites)
      throws IOException {
    this.file = file;
    this.temporary = temporary;
    this.verifyWrites = verifyWrites;
    this.channel =
        FileChannel.open(
            temporary,
            Set.of(CREATE, TRUNCATE_EXISTING, WRITE, LinkOption.NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
  }

  /** Replaces the file's content and syncs it to disk. Thread-safe. */
  public static void replace(Path file, byte[] content, String permissions) throws IOException {
    synchronized (LOCKS.get(Math.floorMod(file.hashCode(), LOCKS.size()))) {
      try (AtomicFile next = open(file, permissions)) {
        next.out().write(content);
        next.commit();
      }
    }
  }

  /** Like {@link #replace}, for a file that a CLI command writes; see {@link #openForUser}. */
  public static void replaceForUser(Path file, byte[] content) throws IOException {
    try (AtomicFile next = openForUser(file)) {
      next.out().write(content);
      next.commit();
    }
  }

  /** Starts replacing a file of the Skep daemon. A file must have only one writer at a time. */
  public static AtomicFile open(Path file, String permissions) throws IOException {
    return new AtomicFile(file, temporaryOf(file), permissions, false);
  }

  /**
   * Starts replacing a private file that a CLI command writes. The temporary file has a random
   * name, so as not to overwrite a user's file, and is deleted even if the command is interrupted.
   */
  public static AtomicFile openForUser(Path file) throws IOException {
    Path temporary = Directories.parent(file).resolve(".skep-" + UUID.randomUUID() + ".part");
    temporary.toFile().deleteOnExit();
    return new AtomicFile(file, temporary, PRIVATE, true);
  }

  /** Starts replacing a file that other hosts may write too, so the temporary name is random. */
  public static AtomicFile openShared(Path file, String permissions) throws IOException {
    Path uniqueName = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID());
    return new AtomicFile(file, temporaryOf(uniqueName), permissions, true);
  }

  /** The temporary file of {@link #open}. If a crash leaves it behind, the next write reuses it. */
  public static Path temporaryOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  /** The file with the new content. Callers may read it or set its attributes, but not write it. */
  public Path temporary() {
    return temporary;
  }

  /** Returns an unbuffered stream for the new content. Closing it has no effect. */
  public OutputStream out() {
    OutputStream disk = Channels.newOutputStream(channel);
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        disk.write(bytes, offset, length);
        checksum.update(bytes, offset, length);
        size += length;
      }
    };
  }

  /** Syncs and closes the temporary file, without replacing the target yet. */
  public void sync() throws IOException {
    if (channel.isOpen()) {
      channel.force(true);
      channel.close();
      verifyContent(temporary);
    }
  }

  /** Replaces the file without a sync; for files on tmpfs and caches that are validated on read. */
  public void rename() throws IOException {
    channel.close();
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Replaces the file so that the new content survives a power cut. */
  public void commit() throws IOException {
    sync();
    rename();
    try {
      Directories.sync(Directories.parent(file));
    } catch (AccessDeniedException _) {
      // A write-only directory cannot be opened, and therefore cannot be synced.
    }
    verifyContent(file); // A mounted bucket renames a file by copying it.
  }

  private void verifyContent(Path path) throws IOException {
    if (!verifyWrites) {
      return;
    }
    try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(path), new CRC32C())) {
      long actualSize = in.transferTo(OutputStream.nullOutputStream());
      if (actualSize != size || in.getChecksum().getValue() != checksum.getValue()) {
        throw new IOException(
            "%s was not read back as it was written: it has %s (expected: the %d bytes written)"
                .formatted(
                    file, actualSize == size ? "other content" : actualSize + " bytes", size));
      }
    }
  }

  /** Deletes the temporary file if it is still there, as after a write to a full disk. */
  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
