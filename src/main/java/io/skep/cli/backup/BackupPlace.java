package io.skep.cli.backup;

import io.skep.cli.client.CommandFailed;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file or directory that a backup is saved to, and the rotation of earlier backups there. */
final class BackupPlace {
  /** The suffix given to the backup that a {@link Kind#ROUTINE} backup replaces. */
  static final String PREVIOUS = ".previous";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final String ANY_TIME = "\\d{8}T[\\d.]{10}Z";
  private static final byte[] AGE = "age-encryption.org/".getBytes(StandardCharsets.US_ASCII);

  private final Path place;
  private final Path folder;
  private final boolean isFolder;

  enum Kind {
    /** Supersedes earlier backups for the same keys, so only the previous one is retained. */
    ROUTINE,
    /** Replaces no earlier backup. */
    SINGLE,
    /** May be missing events, so it replaces no earlier backup and does not count for --keep. */
    STALE
  }

  /**
   * The result of saving a backup.
   *
   * @param earlier the new path of the file that had this name before; null if there was none
   */
  record Saved(Path file, @Nullable Path earlier) {}

  /** Throws {@link CommandFailed} if the path is a special file or its directory does not exist. */
  BackupPlace(Path place) {
    this.place = place.toAbsolutePath();
    this.isFolder = Files.isDirectory(place);
    this.folder = isFolder ? this.place : Objects.requireNonNull(this.place.getParent());
    if (!isFolder && Files.exists(place) && !Files.isRegularFile(place)) {
      throw new CommandFailed(place + " is no regular file (expected: a file or a directory)");
    }
    if (!Files.isDirectory(folder)) {
      throw new CommandFailed("backup to " + place + ": no such directory: " + folder);
    }
  }

  /** Saves a backup. No earlier one is deleted until the new one has been read back. */
  Saved save(InputStream backup, Kind kind, Instant now) throws IOException {
    Path file = isFolder ? unused("skep-", now, kind == Kind.STALE ? ".stale.age" : ".age") : place;
    try (AtomicFile next = AtomicFile.openForUser(file)) {
      backup.transferTo(next.out());
      next.sync();
      boolean replacesBackup = Files.exists(file) && isBackup(file);
      Path earlier = Files.exists(file) && Files.size(file) > 0 ? setAside(replacesBackup) : null;
      next.commit();
      if (earlier != null && replacesBackup && kind == Kind.ROUTINE) {
        Path previous = folder.resolve(place.getFileName() + PREVIOUS);
        Directories.move(earlier, previous);
        earlier = previous;
      }
      return new Saved(file, earlier);
    }
  }

  private Path setAside(boolean isBackup) throws IOException {
    Instant written = Files.getLastModifiedTime(place).toInstant();
    Path aside = unused(place.getFileName() + ".", written, isBackup ? "" : ".replaced");
    try {
      // A hard link, unlike a move, keeps a backup under the original name at all times.
      return Files.createLink(aside, place);
    } catch (FileSystemException | UnsupportedOperationException withoutLinks) {
      return Files.move(place, aside);
    }
  }

  private static boolean isBackup(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(AGE.length), AGE);
    }
  }

  private Path unused(String prefix, Instant time, String suffix) {
    return Stream.iterate(time, each -> each.plusMillis(1))
        .map(each -> folder.resolve(prefix + TIME.format(each) + suffix))
        .filter(each -> !Files.exists(each))
        .findFirst()
        .orElseThrow();
  }

  /** Deletes a backup that was just saved, and restores the earlier file's name. */
  void discard(Saved saved) throws IOException {
    if (saved.earlier() == null) {
      Files.delete(saved.file());
    } else {
      Directories.move(saved.earlier(), saved.file());
    }
  }

  Path directory() {
    return folder;
  }

  /**
   * Deletes all but the newest {@code keep} backups. The one just saved stays even if the clock has
   * gone back. Empty files are not counted.
   */
  void prune(Saved saved, int keep) throws IOException {
    Pattern names =
        Pattern.compile(
            isFolder
                ? "skep-" + ANY_TIME + "\\.age"
                : Pattern.quote(place.getFileName() + ".") + ANY_TIME);
    try (Stream<Path> files = Files.list(folder)) {
      for (Path old :
          files
              .filter(each -> names.matcher(String.valueOf(each.getFileName())).matches())
              .filter(each -> !each.equals(saved.file()) && each.toFile().length() > 0)
              .sorted(Comparator.reverseOrder())
              .skip(keep - 1L)
              .toList()) {
        Files.delete(old);
      }
    }
  }
}
