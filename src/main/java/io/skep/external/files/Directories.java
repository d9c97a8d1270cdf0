package io.skep.external.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Lists, moves, syncs and deletes directories and their entries. */
public final class Directories {
  private Directories() {}

  /** Returns the directory of a file, even if the path is a bare file name. */
  public static Path parent(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a directory");
  }

  /** Renames a file or directory atomically, and syncs the rename to disk. */
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(parent(to));
    if (!parent(from).equals(parent(to))) {
      sync(parent(from));
    }
  }

  /** Syncs a directory's entries, or a file's content, to disk. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  /** Deletes a file or directory tree, if it exists. Does not follow links. */
  public static void delete(Path tree) throws IOException {
    for (Path file : walk(tree)) {
      Files.deleteIfExists(file);
    }
  }

  /**
   * Lists a tree, each directory after its entries. Does not follow links. Unlike {@link
   * Files#walk}, it tolerates entries that are renamed or deleted concurrently.
   */
  public static List<Path> walk(Path tree) throws IOException {
    List<Path> all = new ArrayList<>();
    if (Files.isDirectory(tree, LinkOption.NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(tree)) {
        for (Path entry : entries) {
          all.addAll(walk(entry));
        }
      } catch (NoSuchFileException gone) {
        return all;
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    all.add(tree);
    return all;
  }
}
