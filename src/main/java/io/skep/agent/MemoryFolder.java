package io.skep.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skep.files.Directories;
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
public final class MemoryFolder {
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final List<Path> PLACES = List.of(Path.of("/run"), Path.of("/dev/shm"));

  private final Optional<Path> root;

  private MemoryFolder(Optional<Path> root) {
    this.root = root;
  }

  /** Returns the directory {@code skep/OWNER} in the first candidate that is a writable tmpfs. */
  public static MemoryFolder find(String owner) {
    return new MemoryFolder(
        PLACES.stream()
            .filter(MemoryFolder::isInMemory)
            .findFirst()
            .map(place -> place.resolve("skep").resolve(owner)));
  }

  /** Uses the given directory, whether it is in memory or not. */
  static MemoryFolder at(Path folder) {
    return new MemoryFolder(Optional.of(folder));
  }

  private static boolean isInMemory(Path place) {
    try {
      return Files.isWritable(place) && IN_MEMORY.contains(Files.getFileStore(place).type());
    } catch (IOException e) {
      return false;
    }
  }

  /** Creates a subdirectory with mode 0700; empty if no in-memory file system was found. */
  public Optional<Path> make(String name) {
    return root.map(
        place -> {
          try {
            Path folder = place.resolve(name);
            Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            return folder;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Whether a subdirectory of this name exists; a symbolic link does not count. */
  boolean has(String name) {
    return root.filter(place -> Files.isDirectory(place.resolve(name), NOFOLLOW_LINKS)).isPresent();
  }

  /** Replaces {@code name} with a link to the subdirectory {@code target}, if that exists. */
  synchronized void link(String name, String folder) {
    root.filter(_ -> has(folder))
        .map(place -> place.resolve(name))
        .ifPresent(
            link -> {
              try {
                if (has(name)) {
                  Directories.delete(link);
                }
                Files.deleteIfExists(link);
                Files.createSymbolicLink(link, Path.of(folder));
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

  /** Deletes all subdirectories except those with these names. */
  synchronized void keepOnly(Set<String> names) {
    deleteIf(name -> !names.contains(name));
  }

  private void deleteIf(Predicate<String> folder) {
    root.filter(Files::isDirectory)
        .ifPresent(
            place -> {
              try (DirectoryStream<Path> entries = Files.newDirectoryStream(place)) {
                for (Path entry : entries) {
                  if (!Files.isSymbolicLink(entry)) {
                    if (folder.test(String.valueOf(entry.getFileName()))) {
                      Directories.delete(entry);
                    }
                  } else if (folder.test(Files.readSymbolicLink(entry).toString())) {
                    Files.deleteIfExists(entry);
                  }
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }
}
