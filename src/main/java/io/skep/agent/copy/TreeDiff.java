package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass of an incremental copy of a directory tree: walks the sender's tree and the index (the
 * list of what the receiver has) of the previous pass side by side, and sends the differences. The
 * final pass enters every directory, so that the receiver verifies them all; other passes enter
 * only changed ones. A stamp holds an inode's timestamps, by which the next pass detects changes.
 */
final class TreeDiff implements TreeWalk.Visitor {
  private static final class Level {
    final String name;
    final FileStatus status;
    final boolean isNew; // the receiver does not have it yet
    long checksum; // the sum over its entries, which the receiver verifies

    Level(String name, FileStatus status, boolean isNew) {
      this.name = name;
      this.status = status;
      this.isNew = isNew;
    }
  }

  private final TreeSender.Pass pass;
  private final ChangeStamps stamps;
  private final Index.Cursor previousIndex;
  private final Index newIndex;
  private final FileSender files;
  private final DataOutputStream out;
  private final List<Level> levels = new ArrayList<>();

  /** How many levels the receiver has entered so far; it starts in the root. */
  private int receiverDepth = 1;

  TreeDiff(
      TreeSender.Pass pass,
      ChangeStamps stamps,
      Index.Cursor previousIndex,
      Index newIndex,
      FileSender files,
      DataOutputStream out) {
    this.pass = pass;
    this.stamps = stamps;
    this.previousIndex = previousIndex;
    this.newIndex = newIndex;
    this.files = files;
    this.out = out;
  }

  /** Returns the error for a tree that is still being modified during the final pass. */
  static FileException changedInFinalPass() {
    return new FileException("it has changed during the last pass; something still writes to it");
  }

  @Override
  public void enter(Directory directory, String name, FileStatus status) throws IOException {
    Entry old = levels.isEmpty() ? previousIndex.take() : find(name, true);
    if (!levels.isEmpty()) {
      addToChecksum(name, status);
    }
    levels.add(new Level(name, status, old == null));
    Entry.ChangeStamp stamp = stamps.beforeReading(directory.inode(), status);
    newIndex.add(new Entry(name, FileStatus.S_IFDIR, 0, "", 0, 0, stamp)); // no file data
    if (pass.isFinal() || old == null || !old.isUpToDate(status)) {
      enterOnReceiver();
    }
    pass.progress().accept(status.allocated());
  }

  @Override
  public void file(Directory parent, String name, FileStatus status) throws IOException {
    Entry old = find(name, false);
    Entry sent = files.send(parent, name, status, old, this::enterOnReceiver);
    if (sent != null) {
      newIndex.add(sent);
      addToChecksum(name, status);
      return;
    }
    vanished();
    if (old != null) {
      remove(old);
    }
  }

  @Override
  public void vanished() throws IOException {
    if (pass.isFinal()) {
      throw changedInFinalPass();
    }
  }

  @Override
  public void leave(Directory directory, @Nullable Directory parent, String name)
      throws IOException {
    Level level = levels.getLast();
    if (!level.isNew) {
      for (Entry removed = previousIndex.take(); removed != null; removed = previousIndex.take()) {
        remove(removed);
      }
    }
    if (pass.isFinal() && !directory.inode().status().isUnchangedSince(level.status)) {
      throw changedInFinalPass();
    }
    if (receiverDepth == levels.size()) {
      Attributes attributes = Attributes.of(directory.inode(), level.status, pass.idMapping());
      Step.LEAVE.write(out);
      attributes.write(out);
      out.writeLong(level.checksum);
      receiverDepth--;
    }
    newIndex.endDirectory();
    levels.removeLast();
  }

  private void addToChecksum(String name, FileStatus status) throws FileException {
    levels.getLast().checksum += Checksum.of(name, status, pass.idMapping(), pass.isFinal());
  }

  /**
   * Returns the receiver's entry with this name, or null. On the way, removes the receiver's
   * entries that the walk has skipped, and an entry that has changed between file and directory.
   */
  private @Nullable Entry find(String name, boolean isDirectory) throws IOException {
    if (levels.getLast().isNew) {
      return null;
    }
    for (Entry old = previousIndex.peek();
        old != null && old.name().compareTo(name) <= 0;
        old = previousIndex.peek()) {
      previousIndex.take();
      if (old.name().equals(name) && old.isDirectory() == isDirectory) {
        return old;
      }
      remove(old);
    }
    return null;
  }

  private void remove(Entry removed) throws IOException {
    enterOnReceiver();
    Step.REMOVE.write(out, removed.name());
    if (removed.isDirectory()) {
      previousIndex.skipDirectory();
    }
  }

  private void enterOnReceiver() throws IOException {
    for (; receiverDepth < levels.size(); receiverDepth++) {
      Step.ENTER.write(out, levels.get(receiverDepth).name);
      out.writeBoolean(levels.get(receiverDepth).isNew);
    }
  }
}
