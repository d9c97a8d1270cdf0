package io.skep.agent.copy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Walks a directory tree depth-first. Tolerates concurrent changes, and fails at a mount point. */
final class Walk {
  /** Limited because each level holds a file descriptor. */
  static final int DEEPEST = 10_000;

  /** Receives the entries of the tree. The root has an empty name. */
  interface Visitor {
    /** Visits any entry that is not a directory. */
    void file(Directory parent, String name, Status status) throws IOException;

    default void enter(Directory directory, String name, Status status) throws IOException {}

    /** Called after the contents of a directory; {@code parent} is null for the root. */
    default void leave(Directory directory, @Nullable Directory parent, String name)
        throws IOException {}

    /** Called if a listed name was removed or replaced before it could be visited. */
    default void vanished() throws IOException {}
  }

  private record Level(Directory directory, String name, Names names) {}

  private final Visitor visitor;
  private final @Nullable Path scratch;
  private final List<Level> levels = new ArrayList<>();
  private String current = "";
  private long fileSystem;
  private int held;

  private Walk(Visitor visitor, @Nullable Path scratch) {
    this.visitor = visitor;
    this.scratch = scratch;
  }

  /** Walks in the order of the names. Large directories are sorted in the scratch directory. */
  static void sorted(Directory root, Path scratch, Visitor visitor) throws IOException {
    new Walk(visitor, scratch).run(root);
  }

  /** Walks in file system order, which needs no temporary disk space. */
  static void unsorted(Directory root, Visitor visitor) throws IOException {
    new Walk(visitor, null).run(root);
  }

  private void run(Directory root) throws IOException {
    try {
      root.rewind();
      fileSystem = root.inode().status().fileSystem();
      descend(root, "");
      while (!levels.isEmpty()) {
        Kernel.stopIfInterrupted();
        step(levels.getLast());
      }
    } catch (FileException e) {
      List<String> path = new ArrayList<>(levels.stream().map(Level::name).toList());
      path.add(current);
      throw e.at(path);
    } finally {
      while (!levels.isEmpty()) {
        ascend();
      }
    }
  }

  private void step(Level level) throws IOException {
    current = "";
    String name = level.names().next();
    if (name == null) {
      Directory parent = levels.size() > 1 ? levels.get(levels.size() - 2).directory() : null;
      visitor.leave(level.directory(), parent, level.name());
      ascend();
      return;
    }
    current = name;
    Status status = level.directory().status(name);
    if (status != null && !status.isDirectory()) {
      requireInside(status);
      visitor.file(level.directory(), name, status);
      return;
    }
    Directory below = status == null ? null : level.directory().enter(name);
    if (below == null) {
      visitor.vanished();
    } else {
      descend(below, name);
    }
  }

  private void descend(Directory directory, String name) throws IOException {
    Names names = scratch == null ? Names.unsorted(directory) : new Names.Sorted();
    levels.add(new Level(directory, name, names));
    current = "";
    Status status = directory.inode().status();
    if (levels.size() > 1) {
      requireInside(status);
    }
    if (levels.size() > DEEPEST) {
      throw new FileException("it is more than " + DEEPEST + " directories deep");
    }
    visitor.enter(directory, name, status);
    if (scratch != null && names instanceof Names.Sorted sorted) {
      sorted.read(directory, scratch, held);
      held += sorted.held();
    }
  }

  private void ascend() throws IOException {
    Level level = levels.removeLast();
    held -= level.names().held();
    if (!levels.isEmpty()) {
      level.directory().close();
    }
    level.names().close();
  }

  private void requireInside(Status status) throws FileException {
    if (status.isMount() || (status.isDirectory() && status.fileSystem() != fileSystem)) {
      throw new FileException("it is a mount or a subvolume, and no part of the volume");
    }
  }
}
