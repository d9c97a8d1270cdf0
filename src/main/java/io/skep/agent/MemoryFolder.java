package io.skep.agent;

import io.skep.files.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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

  /** Whether there is a folder of this name. */
  boolean has(String name) {
    return root.map(place -> place.resolve(name)).filter(Files::exists).isPresent();
  }

  /** Deletes a folder and its contents; does nothing if it does not exist. */
  public void delete(String name) {
    root.map(place -> place.resolve(name)).filter(Files::exists).ifPresent(MemoryFolder::deleteAll);
  }

  /** Deletes all folders except those with these names. */
  void keepOnly(Set<String> names) {
    root.filter(Files::isDirectory)
        .ifPresent(
            place -> {
              try (Stream<Path> folders = Files.list(place)) {
                folders
                    .filter(folder -> !names.contains(String.valueOf(folder.getFileName())))
                    .forEach(MemoryFolder::deleteAll);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  private static void deleteAll(Path folder) {
    try {
      Directories.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
