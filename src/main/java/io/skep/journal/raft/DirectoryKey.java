package io.skep.journal.raft;

import io.skep.external.files.AtomicFile;
import io.skep.journal.PayloadKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;

/** The encryption key of a journal without a swarm: 32 random bytes in an owner-only file. */
final class DirectoryKey {
  static final int BYTES = PayloadKey.BYTES;
  private static final String FILE = "payload-1.key";

  private DirectoryKey() {}

  /** Reads the key, which must be private. {@code mayCreate} must be false if there is data. */
  static byte[] load(Path keysDir, boolean mayCreate) throws IOException {
    var file = keysDir.resolve(FILE);
    if (Files.exists(file)) {
      return read(file);
    }
    if (!mayCreate) {
      throw new IOException(file + " is missing (expected: the key of the journal beside it)");
    }
    return create(keysDir, file);
  }

  private static byte[] read(Path file) throws IOException {
    var permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    if (!permissions.endsWith("------")) {
      throw new IOException(file + " has permissions " + permissions + " (expected: rw-------)");
    }
    var key = Files.readAllBytes(file);
    if (key.length != BYTES) {
      throw new IOException(file + " has " + key.length + " bytes (expected: " + BYTES + ")");
    }
    return key;
  }

  private static byte[] create(Path keysDir, Path file) throws IOException {
    Files.createDirectories(
        keysDir,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    var key = new byte[BYTES];
    new SecureRandom().nextBytes(key);
    AtomicFile.replace(file, key, AtomicFile.PRIVATE);
    return key;
  }
}
