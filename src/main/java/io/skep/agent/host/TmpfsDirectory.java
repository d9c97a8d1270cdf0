package io.skep.agent.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skep.external.files.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A directory on an in-memory file system, with a subdirectory for each task's secrets, configs or
 * socket, which are bind-mounted into its container. The contents survive a restart of the daemon,
 * but not of the host.
 */
public final class TmpfsDirectory {
  private static final Set<String> IN_MEMORY_TYPES = Set.of("tmpfs", "ramfs");
  private static final List<Path> CANDIDATES = List.of(Path.of("/run"), Path.of("/dev/shm"));

  private final Optional<Path> root;

  private TmpfsDirectory(Optional<Path> root) {
    this.root = root;
  }

  /** Returns {@code skep/<owner>} in the first of the candidates that is a writable tmpfs. */
  public static TmpfsDirectory find(String owner) {
    return new TmpfsDirectory(
        CANDIDATES.stream()
            .filter(TmpfsDirectory::isInMemory)
            .findFirst()
            .map(base -> base.resolve("skep").resolve(owner)));
  }

  /** Uses the given directory, whether it is in memory or not. */
  public static TmpfsDirectory at(Path directory) {
    return new TmpfsDirectory(Optional.of(directory));
  }

  private static boolean isInMemory(Path base) {
    try {
      return Files.isWritable(base) && IN_MEMORY_TYPES.contains(Files.getFileStore(base).type());
    } catch (IOException e) {
      return false;
    }
  }

  /** Creates a subdirectory with mode 0700; empty if no in-memory file system was found. */
  public Optional<Path> create(String name) {
    return root.map(
        base -> {
          try {
            Path directory = base.resolve(name);
            Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            return directory;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Whether a subdirectory of this name exists; a symbolic link does not count. */
  public boolean has(String name) {
    return root.filter(base -> Files.isDirectory(base.resolve(name), NOFOLLOW_LINKS)).isPresent();
  }

  /** Replaces {@code name} with a link to the subdirectory {@code target}, if that exists. */
  public synchronized void link(String name, String target) {
    root.filter(_ -> has(target))
        .map(base -> base.resolve(name))
        .ifPresent(
            link -> {
              try {
                if (has(name)) {
                  Directories.delete(link);
                }
                Files.deleteIfExists(link);
                Files.createSymbolicLink(link, Path.of(target));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  /** Deletes a subdirectory, its contents and the links to it; does nothing if it is missing. */
  public synchronized void delete(String name) {
    if (has(name)) {
      deleteIf(name::equals);
    }
  }

  public synchronized void retainOnly(Set<String> names) {
    deleteIf(name -> !names.contains(name));
  }

  private void deleteIf(Predicate<String> nameFilter) {
    root.filter(Files::isDirectory)
        .ifPresent(
            base -> {
              try (DirectoryStream<Path> entries = Files.newDirectoryStream(base)) {
                for (Path entry : entries) {
                  if (!Files.isSymbolicLink(entry)) {
                    if (nameFilter.test(String.valueOf(entry.getFileName()))) {
                      Directories.delete(entry);
                    }
                  } else if (nameFilter.test(Files.readSymbolicLink(entry).toString())) {
                    Files.deleteIfExists(entry);
                  }
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }
}
