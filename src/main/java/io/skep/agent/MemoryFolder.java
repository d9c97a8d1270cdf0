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
 * A folder on an in-memory file system for the secrets and configs of tasks, which are bind-mounted
 * into their containers. Its contents survive a restart of the daemon, but not of the host.
 */
public final class MemoryFolder {
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final List<Path> PLACES = List.of(Path.of("/run"), Path.of("/dev/shm"));

  private final Optional<Path> root;

  private MemoryFolder(Optional<Path> root) {
    this.root = root;
  }

  /**
   * Returns a folder in the first of the usual places that is in memory and writable.
   *
   * @param owner name of the subfolder for this node
   */
  public static MemoryFolder find(String owner) {
    return new MemoryFolder(
        PLACES.stream()
            .filter(MemoryFolder::isInMemory)
            .findFirst()
            .map(place -> place.resolve("skep").resolve(owner)));
  }

  /** Uses this folder, whether it is in memory or not. */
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

  /**
   * Creates a folder that only its owner can access; empty if no in-memory file system was found.
   */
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

  /** Whether there is a folder of this name, and not only a link. */
  boolean has(String name) {
    return root.filter(place -> Files.isDirectory(place.resolve(name), NOFOLLOW_LINKS)).isPresent();
  }

  /** Replaces a folder or link by a link to another folder, which lasts as long as that folder. */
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

  /** Deletes a folder, its contents and the links to it; does nothing if it does not exist. */
  public synchronized void delete(String name) {
    if (has(name)) {
      deleteIf(name::equals);
    }
  }

  /** Deletes all folders except those with these names. */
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
