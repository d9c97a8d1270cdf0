package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass of an incremental copy of a directory tree: walks the sender's tree and the index of the
 * previous pass side by side, and sends the differences to the receiver. The final pass enters
 * every directory, so that the receiver verifies them all; other passes enter only changed ones.
 */
final class Comparison implements Walk.Visitor {
  /** A directory on the path from the root to the current position. */
  private static final class Level {
    final String name;
    final Status status;
    final boolean isNew;
    long checksum;

    Level(String name, Status status, boolean isNew) {
      this.name = name;
      this.status = status;
      this.isNew = isNew;
    }
  }

  private final TreeSender.Pass pass;
  private final Stamps stamps;
  private final Index.Cursor before;
  private final Index after;
  private final FileSender files;
  private final DataOutputStream out;
  private final List<Level> levels = new ArrayList<>();

  /** How many levels the receiver has entered so far; it starts in the root. */
  private int entered = 1;

  Comparison(
      TreeSender.Pass pass,
      Stamps stamps,
      Index.Cursor before,
      Index after,
      FileSender files,
      DataOutputStream out) {
    this.pass = pass;
    this.stamps = stamps;
    this.before = before;
    this.after = after;
    this.files = files;
    this.out = out;
  }

  /** Returns the error for a tree that is still being modified during the final pass. */
  static FileException changedInLastPass() {
    return new FileException("it has changed during the last pass; something still writes to it");
  }

  @Override
  public void enter(Directory directory, String name, Status status) throws IOException {
    Entry old = levels.isEmpty() ? before.take() : find(name, true);
    if (!levels.isEmpty()) {
      count(name, status);
    }
    levels.add(new Level(name, status, old == null));
    Entry.Stamp stamp = stamps.beforeReading(directory.inode(), status);
    after.add(new Entry(name, Status.DIRECTORY, 0, "", 0, 0, stamp));
    if (pass.last() || old == null || !old.isUpToDate(status)) {
      leadReceiverHere();
    }
    pass.progress().accept(status.allocated());
  }

  @Override
  public void file(Directory parent, String name, Status status) throws IOException {
    Entry old = find(name, false);
    Entry now = files.send(parent, name, status, old, this::leadReceiverHere);
    if (now != null) {
      after.add(now);
      count(name, status);
      return;
    }
    vanished();
    if (old != null) {
      remove(old);
    }
  }

  @Override
  public void vanished() throws IOException {
    if (pass.last()) {
      throw changedInLastPass();
    }
  }

  @Override
  public void leave(Directory directory, @Nullable Directory parent, String name)
      throws IOException {
    Level level = levels.getLast();
    if (!level.isNew) {
      for (Entry gone = before.take(); gone != null; gone = before.take()) {
        remove(gone);
      }
    }
    if (pass.last() && !directory.inode().status().isUnchangedSince(level.status)) {
      throw changedInLastPass();
    }
    if (entered == levels.size()) {
      Attributes attributes = Attributes.of(directory.inode(), level.status, pass.owners());
      Step.LEAVE.write(out);
      attributes.write(out);
      out.writeLong(level.checksum);
      entered--;
    }
    after.endDirectory();
    levels.removeLast();
  }

  private void count(String name, Status status) throws FileException {
    levels.getLast().checksum += Checksum.of(name, status, pass.owners(), pass.last());
  }

  /**
   * Returns the receiver's entry with this name, or null. On the way, removes the receiver's
   * entries that the walk has skipped, and an entry that has changed between file and directory.
   */
  private @Nullable Entry find(String name, boolean isDirectory) throws IOException {
    if (levels.getLast().isNew) {
      return null;
    }
    for (Entry old = before.peek();
        old != null && old.name().compareTo(name) <= 0;
        old = before.peek()) {
      before.take();
      if (old.name().equals(name) && old.isDirectory() == isDirectory) {
        return old;
      }
      remove(old);
    }
    return null;
  }

  private void remove(Entry gone) throws IOException {
    leadReceiverHere();
    Step.REMOVE.write(out, gone.name());
    if (gone.isDirectory()) {
      before.skipDirectory();
    }
  }

  private void leadReceiverHere() throws IOException {
    for (; entered < levels.size(); entered++) {
      Step.ENTER.write(out, levels.get(entered).name);
      out.writeBoolean(levels.get(entered).isNew);
    }
  }
}
