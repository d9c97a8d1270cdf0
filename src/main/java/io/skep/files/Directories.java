package io.skep.files;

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

  /** The directory of a file, also if its path is only a name. */
  public static Path parent(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a directory");
  }

  /** Renames a file or a directory in one step. The new name is on the disk when this returns. */
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(parent(to));
    if (!parent(from).equals(parent(to))) {
      sync(parent(from));
    }
  }

  /** Puts the names in a directory on the disk, or the content of a file. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  /** Deletes a file, or a directory with all in it, if it exists. Follows no links. */
  public static void delete(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    for (Path file : walk(tree)) {
      Files.deleteIfExists(file);
    }
  }

  /**
   * Lists a tree, each directory after its entries. Follows no links. Unlike {@link Files#walk}, it
   * does not fail at an entry that is renamed or deleted meanwhile.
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
