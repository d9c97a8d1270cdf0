package io.skep.audit.archive;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.KnownCheckpoint;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.VerificationException;
import io.skep.external.files.AgeKeys;
import io.skep.external.files.AgeStreams;
import io.skep.external.files.AtomicFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Adds pieces (encrypted exports of a range of old events) to the archive directory, and never
 * changes or deletes one. The file {@code recipients} has the age public keys to encrypt them for.
 */
public record ArchiveWriter(Path directory, Path recipients) {
  private static final String MARKER_PREFIX = "skep-archive-";
  private static final String TEMP_FILE_GLOB = "[0-9]*Z-????????.age.*-*-*-*-*.new";

  /**
   * Checks that the directory has this swarm's marker file, or creates the marker in an unused
   * directory. If the shared mount is missing on this manager, archiving thus fails instead of
   * scattering pieces across hosts.
   */
  public void claimDirectory(String swarmId, boolean hasWrittenPieces) throws IOException {
    if (!directory.isAbsolute() || !Files.isDirectory(directory)) {
      throw new IOException(
          directory
              + " is no directory on this manager (expected: the absolute path of one that all managers have mounted)");
    }
    var _ = publicKeys(); // fails early if they are unreadable
    Path marker = directory.resolve(MARKER_PREFIX + swarmId);
    if (Files.exists(marker)) {
      return;
    }
    try (DirectoryStream<Path> otherMarkers =
        Files.newDirectoryStream(directory, MARKER_PREFIX + "*")) {
      if (otherMarkers.iterator().hasNext()) {
        throw new IOException(
            directory
                + " is the archive of another swarm, or of the one that this was restored from (expected: a directory of its own)");
      }
    }
    if (hasWrittenPieces) {
      throw new IOException(
          "%s is not the directory of the earlier pieces (expected: the same mount on all managers; to go on in a new directory, create the empty file %s)"
              .formatted(directory, marker));
    }
    Files.createFile(marker);
  }

  private List<String> publicKeys() throws IOException {
    if (!Files.isReadable(recipients)) {
      throw new IOException(
          recipients
              + " cannot be read (expected: the public keys for the archive, age1..., one on each line)");
    }
    return AgeKeys.recipients(recipients);
  }

  /**
   * Writes a piece from the chunks that {@code export} supplies, and verifies it against {@code
   * root}, the log's Merkle root at its last event, using a throwaway key as an extra recipient. A
   * deposed leader may still be writing the same piece, so the file gets its final name only once
   * it is verified, and is never deleted after that.
   */
  public void write(
      Piece piece, Supplier<Optional<byte[]>> export, Hash root, ExportVerifier.Progress progress)
      throws IOException {
    KeyPair throwawayKey = newKey();
    List<String> keys =
        Stream.concat(publicKeys().stream(), Stream.of(throwawayKey.getPublic().toString()))
            .toList();
    Path file = directory.resolve(piece.name());
    deleteTempFiles();
    try (AtomicFile output = AtomicFile.openShared(file, AtomicFile.PUBLIC)) {
      try (OutputStream out = AgeStreams.encrypting(output.out(), keys)) {
        for (Optional<byte[]> bytes = export.get(); bytes.isPresent(); bytes = export.get()) {
          out.write(bytes.get());
        }
      }
      output.sync();
      KnownCheckpoint expected =
          new KnownCheckpoint("this manager's tree", new Checkpoint("", piece.lastIndex(), root));
      var _ =
          Archive.read(
              output.temporary(),
              List.of(throwawayKey.getPrivate().toString()),
              piece,
              in -> ExportVerifier.verify(in, List.of(), expected, progress));
      output.commit();
    } catch (VerificationException e) {
      throw new IOException("the copy was not read back as it was written: " + e.getMessage(), e);
    }
  }

  private void deleteTempFiles() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, TEMP_FILE_GLOB)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static KeyPair newKey() throws IOException {
    try {
      return new X25519KeyPairGenerator().generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create a key: " + e.getMessage(), e);
    }
  }
}
