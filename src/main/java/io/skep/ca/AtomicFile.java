package io.skep.ca;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** Replaces files atomically. */
public final class AtomicFile {
  /** Mode 0600: only the owner can read the file. */
  public static final String PRIVATE = "rw-------";

  /** Mode 0644: every user who can enter the directory can read the file. */
  static final String PUBLIC = "rw-r--r--";

  private AtomicFile() {}

  /**
   * Replaces the file's content. The new content is on the disk when this returns; after a crash
   * the file has either the old content or the new, never a mix.
   */
  public static void replace(Path file, byte[] content, String permissions) throws IOException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a folder");
    Files.createDirectories(folder);
    FileAttribute<?> mode =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    Path fresh = Files.createTempFile(folder, "." + file.getFileName(), ".new", mode);
    try (FileChannel out = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(fresh); // or each attempt on a full disk would leave a file
    }
    try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }
}
