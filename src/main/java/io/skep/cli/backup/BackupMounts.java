package io.skep.cli.backup;

import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers which mount each directory was on when a backup or export was last saved there. If that
 * mount goes away, the same path leads to the underlying disk, where a file would be saved
 * unnoticed.
 *
 * @param file has one line per directory: its path, a tab and its mount point
 */
public record BackupMounts(Path file) {
  private static final int MAX_DIRECTORIES = 100;

  /** Returns the instance whose file is in the current user's XDG state directory. */
  public static BackupMounts ofUser() {
    String state = Objects.requireNonNullElse(System.getenv("XDG_STATE_HOME"), "");
    String home =
        Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home"));
    return new BackupMounts(
        (state.isEmpty() ? Path.of(home, ".local", "state") : Path.of(state))
            .resolve("skep/backup-mounts"));
  }

  /** Throws {@link CommandFailed} if the mount that the directory was last on is missing. */
  public void requireMounted(Path directory) throws IOException {
    Path current = mountPoint(directory);
    for (String line : lines()) {
      if (line.startsWith(linePrefix(directory))) {
        Path previous = Path.of(line.substring(linePrefix(directory).length()));
        if (!previous.equals(current) && previous.startsWith(current)) {
          throw new CommandFailed(
              ("nothing was saved: nothing is mounted on %s, where the earlier files are"
                      + " (expected: mount it; to use the disk below it instead, delete its line"
                      + " in %s)")
                  .formatted(previous, file));
        }
      }
    }
  }

  /** Records the directory's current mount. A failure only prints a warning. */
  public void remember(Path directory, PrintWriter warnings) {
    try {
      remember(directory);
    } catch (IOException e) {
      warnings.println(
          "skep: warning: later commands will not notice if this mount is missing: " + e);
    }
  }

  private void remember(Path directory) throws IOException {
    Path mount = mountPoint(directory);
    String entry = linePrefix(directory) + mount;
    List<String> entries = lines();
    // the root file system cannot go away
    if (mount.getParent() == null || entries.contains(entry) || entry.lines().count() > 1) {
      return;
    }
    String text =
        Stream.concat(
                Stream.of(entry),
                entries.stream().filter(it -> !it.startsWith(linePrefix(directory))))
            .limit(MAX_DIRECTORIES)
            .collect(Collectors.joining("\n", "", "\n"));
    Files.createDirectories(Directories.parent(file));
    AtomicFile.replaceForUser(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static String linePrefix(Path directory) {
    return directory.normalize() + "\t";
  }

  private List<String> lines() throws IOException {
    return Files.isReadable(file)
        ? TextFile.read(file).lines().map(String::strip).toList()
        : List.of();
  }

  /** Returns the topmost ancestor of the directory that is on the same device. */
  private static Path mountPoint(Path directory) throws IOException {
    Path mount = directory.toRealPath();
    Object device = Files.getAttribute(mount, "unix:dev");
    for (Path parent = mount.getParent();
        parent != null && Files.getAttribute(parent, "unix:dev").equals(device);
        parent = parent.getParent()) {
      mount = parent;
    }
    return mount;
  }
}
