package io.skep.cli.backup;

import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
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
final class BackupDestination {
  static final String PREVIOUS_SUFFIX = ".previous";

  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final String TIMESTAMP_REGEX = "\\d{8}T[\\d.]{10}Z";
  private static final byte[] AGE_HEADER = // Backups are encrypted with the tool "age".
      "age-encryption.org/".getBytes(StandardCharsets.US_ASCII);

  private final Path path;
  private final Path directory;
  private final boolean isDirectory;

  enum Kind {
    /** Supersedes earlier backups with the same encryption keys; only the previous one stays. */
    REPLACING,
    /** Replaces no earlier backup. */
    ADDITIONAL,
    /** May be missing events, so it replaces no earlier backup and does not count for --keep. */
    STALE
  }

  /** {@code earlier} is the new path of the file that had this name before, if any. */
  record Saved(Path file, @Nullable Path earlier) {}

  /** Throws {@link CommandFailed} if the path is a special file or its directory does not exist. */
  BackupDestination(Path path) {
    this.path = path.toAbsolutePath();
    this.isDirectory = Files.isDirectory(path);
    this.directory = isDirectory ? this.path : Objects.requireNonNull(this.path.getParent());
    if (!isDirectory && Files.exists(path) && !Files.isRegularFile(path)) {
      throw new CommandFailed(path + " is no regular file (expected: a file or a directory)");
    }
    if (!Files.isDirectory(directory)) {
      throw new CommandFailed("backup to " + path + ": no such directory: " + directory);
    }
  }

  /** Saves a backup. No earlier one is deleted until the new one has been read back. */
  Saved save(InputStream backup, Kind kind, Instant now) throws IOException {
    Path file =
        isDirectory ? unusedName("skep-", now, kind == Kind.STALE ? ".stale.age" : ".age") : path;
    try (AtomicFile output = AtomicFile.openForUser(file)) {
      backup.transferTo(output.out());
      output.sync();
      boolean replacesBackup = Files.exists(file) && isBackup(file);
      Path earlier = Files.exists(file) && Files.size(file) > 0 ? setAside(replacesBackup) : null;
      output.commit();
      if (earlier != null && replacesBackup && kind == Kind.REPLACING) {
        Path previous = directory.resolve(path.getFileName() + PREVIOUS_SUFFIX);
        Directories.move(earlier, previous);
        earlier = previous;
      }
      return new Saved(file, earlier);
    }
  }

  private Path setAside(boolean isBackup) throws IOException {
    Instant written = Files.getLastModifiedTime(path).toInstant();
    Path aside = unusedName(path.getFileName() + ".", written, isBackup ? "" : ".replaced");
    try {
      // A hard link, unlike a move, keeps a backup under the original name at all times.
      return Files.createLink(aside, path);
    } catch (FileSystemException | UnsupportedOperationException linksUnsupported) {
      return Files.move(path, aside);
    }
  }

  private static boolean isBackup(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(AGE_HEADER.length), AGE_HEADER);
    }
  }

  private Path unusedName(String prefix, Instant time, String suffix) {
    return Stream.iterate(time, each -> each.plusMillis(1))
        .map(each -> directory.resolve(prefix + TIMESTAMP.format(each) + suffix))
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
    return directory;
  }

  /**
   * Deletes all but the newest {@code keep} backups. The one just saved stays even if the clock has
   * gone back. Empty files are not counted.
   */
  void prune(Saved saved, int keep) throws IOException {
    Pattern names =
        Pattern.compile(
            isDirectory
                ? "skep-" + TIMESTAMP_REGEX + "\\.age"
                : Pattern.quote(path.getFileName() + ".") + TIMESTAMP_REGEX);
    try (Stream<Path> files = Files.list(directory)) {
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
