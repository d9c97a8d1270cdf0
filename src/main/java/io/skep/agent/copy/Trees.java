package io.skep.agent.copy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Measures and deletes trees that containers have made, of any depth and with any names. */
public final class Trees {
  /** Beyond so many, a file with several names counts once for each, which is the safe side. */
  private static final int MOST_LINKED = 100_000;

  /** What a tree takes on its disk, with its root. */
  public record Size(long bytes, long files) {}

  private Trees() {}

  /** Counts as {@code du} does. Fails at a mount in the tree. */
  public static Size measure(Path root) throws IOException {
    var counter =
        new Walk.Visitor() {
          private final Set<Long> linked = new HashSet<>();
          private long bytes;
          private long files;

          @Override
          public void file(Directory parent, String name, Status status) {
            if (status.links() == 1 || !linked.contains(status.inode())) {
              enter(parent, name, status);
            }
            if (status.links() > 1 && linked.size() < MOST_LINKED) {
              linked.add(status.inode());
            }
          }

          @Override
          public void enter(Directory directory, String name, Status status) {
            bytes += status.allocated();
            files++;
          }
        };
    try (Kernel kernel = new Kernel();
        Directory directory = Directory.open(kernel, root)) {
      Walk.unsorted(directory, counter);
    }
    return new Size(counter.bytes, counter.files);
  }

  /** Whether a directory has no entries. */
  public static boolean isEmpty(Path root) throws IOException {
    try (Kernel kernel = new Kernel();
        Directory directory = Directory.open(kernel, root)) {
      return directory.nextNames().isEmpty();
    }
  }

  /** Whether a directory is on the same mount as one above it, so that a rename reaches it. */
  public static boolean isOnMountOf(Path directory, Path above) throws IOException {
    try (Kernel kernel = new Kernel();
        Directory inner = Directory.open(kernel, directory);
        Directory outer = Directory.open(kernel, above)) {
      Status status = inner.inode().status();
      return !status.isMount() && status.fileSystem() == outer.inode().status().fileSystem();
    }
  }

  /** Returns what a copy may use of the directory's file system. */
  public static Room room(Path directory) throws IOException {
    try (Kernel kernel = new Kernel();
        Directory opened = Directory.open(kernel, directory)) {
      return Room.at(opened.inode());
    }
  }

  /** Deletes a directory with all in it, if it exists. */
  public static void delete(Path root) throws IOException {
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      try (Kernel kernel = new Kernel();
          Directory directory = Directory.open(kernel, root)) {
        clear(directory);
      }
      Files.delete(root);
    }
  }

  /** Deletes all that is in a directory. */
  static void clear(Directory root) throws IOException {
    Walk.unsorted(
        root,
        new Walk.Visitor() {
          @Override
          public void file(Directory parent, String name, Status status) throws IOException {
            parent.removeFile(name);
          }

          @Override
          public void leave(Directory directory, @Nullable Directory parent, String name)
              throws IOException {
            if (parent != null) {
              parent.removeEmptyDirectory(name);
            }
          }
        });
  }
}
