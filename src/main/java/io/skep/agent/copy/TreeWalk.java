package io.skep.agent.copy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Walks a directory tree depth-first. Tolerates concurrent changes, and fails at a mount point. */
final class TreeWalk {
  /** Limits the depth, because each level holds a file descriptor. */
  static final int MAX_DEPTH = 10_000;

  /** Receives the entries of the tree. The root has an empty name. */
  interface Visitor {
    /** Visits any entry that is not a directory. */
    void file(Directory parent, String name, FileStatus status) throws IOException;

    default void enter(Directory directory, String name, FileStatus status) throws IOException {}

    /** Called after the contents of a directory; {@code parent} is null for the root. */
    default void leave(Directory directory, @Nullable Directory parent, String name)
        throws IOException {}

    /** Called if a listed name was removed or replaced before it could be visited. */
    default void vanished() throws IOException {}
  }

  private record Level(Directory directory, String name, NameIterator names) {}

  private final Visitor visitor;
  private final @Nullable Path scratchDir;
  private final List<Level> levels = new ArrayList<>();
  private String currentName = "";
  private long fileSystem;
  private int namesInMemory; // sorted names of all levels that are not spilled to disk

  private TreeWalk(Visitor visitor, @Nullable Path scratchDir) {
    this.visitor = visitor;
    this.scratchDir = scratchDir;
  }

  /** Walks in the order of the names. Large directories are sorted in the scratch directory. */
  static void sorted(Directory root, Path scratchDir, Visitor visitor) throws IOException {
    new TreeWalk(visitor, scratchDir).run(root);
  }

  /** Walks in file system order, which needs no temporary disk space. */
  static void unsorted(Directory root, Visitor visitor) throws IOException {
    new TreeWalk(visitor, null).run(root);
  }

  private void run(Directory root) throws IOException {
    try {
      root.rewind();
      fileSystem = root.inode().status().fileSystem();
      descend(root, "");
      while (!levels.isEmpty()) {
        Syscalls.throwIfInterrupted();
        step(levels.getLast());
      }
    } catch (FileException e) {
      List<String> path = new ArrayList<>(levels.stream().map(Level::name).toList());
      path.add(currentName);
      throw e.withPath(path);
    } finally {
      while (!levels.isEmpty()) {
        ascend();
      }
    }
  }

  private void step(Level level) throws IOException {
    currentName = "";
    String name = level.names().next();
    if (name == null) {
      Directory parent = levels.size() > 1 ? levels.get(levels.size() - 2).directory() : null;
      visitor.leave(level.directory(), parent, level.name());
      ascend();
      return;
    }
    currentName = name;
    FileStatus status = level.directory().status(name);
    if (status != null && !status.isDirectory()) {
      requireSameMount(status);
      visitor.file(level.directory(), name, status);
      return;
    }
    Directory child = status == null ? null : level.directory().openSubdirectory(name);
    if (child == null) {
      visitor.vanished();
    } else {
      descend(child, name);
    }
  }

  private void descend(Directory directory, String name) throws IOException {
    NameIterator names =
        scratchDir == null ? NameIterator.unsorted(directory) : new NameIterator.Sorted();
    levels.add(new Level(directory, name, names));
    currentName = "";
    FileStatus status = directory.inode().status();
    if (levels.size() > 1) {
      requireSameMount(status);
    }
    if (levels.size() > MAX_DEPTH) {
      throw new FileException("it is more than " + MAX_DEPTH + " directories deep");
    }
    visitor.enter(directory, name, status);
    if (scratchDir != null && names instanceof NameIterator.Sorted sorted) {
      sorted.read(directory, scratchDir, namesInMemory);
      namesInMemory += sorted.inMemoryCount();
    }
  }

  private void ascend() throws IOException {
    Level level = levels.removeLast();
    namesInMemory -= level.names().inMemoryCount();
    if (!levels.isEmpty()) {
      level.directory().close();
    }
    level.names().close();
  }

  private void requireSameMount(FileStatus status) throws FileException {
    if (status.isMount() || (status.isDirectory() && status.fileSystem() != fileSystem)) {
      throw new FileException("it is a mount or a subvolume, and no part of the volume");
    }
  }
}
