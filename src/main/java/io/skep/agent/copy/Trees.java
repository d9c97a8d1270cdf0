package io.skep.agent.copy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Measures and deletes directory trees of any depth and with any names, such as volumes. */
public final class Trees {
  /** Beyond this many hard-linked files, each link is counted, which overestimates the size. */
  private static final int MAX_TRACKED_HARD_LINKS = 100_000;

  /** The disk usage of a tree, including its root. */
  public record Size(long bytes, long files) {}

  private Trees() {}

  /** Measures a tree as {@code du} does. Fails if the tree contains a mount point. */
  public static Size measure(Path root) throws IOException {
    var counter =
        new TreeWalk.Visitor() {
          private final Set<Long> seenInodes = new HashSet<>();
          private long bytes;
          private long files;

          @Override
          public void file(Directory parent, String name, FileStatus status) {
            if (status.links() == 1 || !seenInodes.contains(status.inode())) {
              enter(parent, name, status);
            }
            if (status.links() > 1 && seenInodes.size() < MAX_TRACKED_HARD_LINKS) {
              seenInodes.add(status.inode());
            }
          }

          @Override
          public void enter(Directory directory, String name, FileStatus status) {
            bytes += status.allocated(); // bytes on disk
            files++;
          }
        };
    try (Syscalls kernel = new Syscalls();
        Directory directory = Directory.open(kernel, root)) {
      TreeWalk.unsorted(directory, counter);
    }
    return new Size(counter.bytes, counter.files);
  }

  public static boolean isEmpty(Path root) throws IOException {
    try (Syscalls kernel = new Syscalls();
        Directory directory = Directory.open(kernel, root)) {
      return directory.nextNames().isEmpty();
    }
  }

  /** Whether a directory is on the same mount as an ancestor, so that renames between them work. */
  public static boolean isOnMountOf(Path directory, Path ancestor) throws IOException {
    try (Syscalls kernel = new Syscalls();
        Directory inner = Directory.open(kernel, directory);
        Directory outer = Directory.open(kernel, ancestor)) {
      FileStatus status = inner.inode().status();
      return !status.isMount() && status.fileSystem() == outer.inode().status().fileSystem();
    }
  }

  /** Returns the space that a volume copy may use on the directory's file system. */
  public static FreeSpace freeSpace(Path directory) throws IOException {
    try (Syscalls kernel = new Syscalls();
        Directory opened = Directory.open(kernel, directory)) {
      return FreeSpace.of(opened.inode());
    }
  }

  public static void delete(Path root) throws IOException {
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      try (Syscalls kernel = new Syscalls();
          Directory directory = Directory.open(kernel, root)) {
        deleteContents(directory);
      }
      Files.delete(root);
    }
  }

  static void deleteContents(Directory root) throws IOException {
    TreeWalk.unsorted(
        root,
        new TreeWalk.Visitor() {
          @Override
          public void file(Directory parent, String name, FileStatus status) throws IOException {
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
