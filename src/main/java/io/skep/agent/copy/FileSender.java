package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * In a pass of an incremental tree copy, chooses which of the receiver's existing files (the
 * "base") becomes the copy of a file, and updates it. An {@link Index} lists the receiver's files
 * after a pass, and a {@link Step} is an instruction to the receiver.
 *
 * <p>The receiver keeps an extra, numbered hard link to each large or hard-linked file in a
 * directory called the pool (pool ID 0: none). So it can link such a file under a new name without
 * knowing the old name, even after that is gone. In one pass, at most one of the sender's inodes
 * claims a pool file.
 */
final class FileSender {
  /** Makes the receiver enter the file's directory, if it has not yet. */
  interface ReceiverCursor {
    void enterDirectory() throws IOException;
  }

  private final Index previousIndex;
  private final Index newIndex;
  private final DiskMap claimedPoolIds;
  private final ContentSender content;
  private final DataOutputStream out;
  private long maxPoolId;

  FileSender(
      Index previousIndex,
      Index newIndex,
      DiskMap claimedPoolIds,
      ContentSender content,
      DataOutputStream out) {
    this.previousIndex = previousIndex;
    this.newIndex = newIndex;
    this.claimedPoolIds = claimedPoolIds;
    this.content = content;
    this.out = out;
    this.maxPoolId = previousIndex.maxPoolId();
  }

  /**
   * Sends a file, and returns its new index entry; null, with nothing sent, if the file is gone.
   * {@code old} is the receiver's current entry under this name, which is not a directory.
   */
  @Nullable Entry send(
      Directory parent,
      String name,
      FileStatus status,
      @Nullable Entry old,
      ReceiverCursor receiver)
      throws IOException {
    boolean isPooled = Entry.belongsInPool(status);
    Entry firstLink = isPooled ? newIndex.findPooled(status.inode()) : null;
    if (firstLink != null) {
      relink(name, old, firstLink, receiver);
      return new Entry(
          name, status.type(), 0, "", Entry.HARD_LINK, firstLink.poolId(), Entry.ChangeStamp.NONE);
    }
    Entry base = chooseBase(status, old);
    Entry sent;
    if (base != null && base.isUpToDate(status)) {
      relink(name, old, base, receiver);
      content.reportSkipped(status);
      sent = base;
    } else {
      try (Inode inode = parent.openPath(name)) {
        FileStatus current = inode == null ? null : inode.status();
        if (inode == null
            || current == null
            || current.inode() != status.inode()
            || current.type() != status.type()) {
          return null;
        }
        // Devices (whose number is stored as the size) and symlinks are reused only if equal.
        String linkTarget = current.type() == FileStatus.S_IFLNK ? inode.readLink() : "";
        if (base != null
            && !current.isRegular()
            && (base.size() != current.device() || !base.linkTarget().equals(linkTarget))) {
          base = null;
        }
        relink(name, old, base, receiver);
        receiver.enterDirectory();
        sent = content.send(name, inode, current, linkTarget, base);
      }
    }
    long poolId = sent.poolId();
    if (poolId != 0) {
      claimedPoolIds.put(poolId, 1);
    } else if (isPooled) {
      poolId = ++maxPoolId;
      receiver.enterDirectory();
      Step.POOL.write(out, name);
      out.writeLong(poolId);
    }
    return new Entry(
        name,
        sent.type(),
        sent.size(),
        sent.linkTarget(),
        sent.chunkListOffset(),
        poolId,
        sent.stamp());
  }

  /** Returns the receiver's file that is the best starting point, or null to create a new file. */
  private @Nullable Entry chooseBase(FileStatus status, @Nullable Entry old) throws IOException {
    boolean isPooled = Entry.belongsInPool(status);
    Entry sameInode = isPooled ? previousIndex.findPooled(status.inode()) : null;
    if (sameInode != null
        && sameInode.type() == status.type()
        && claimedPoolIds.get(sameInode.poolId()) == 0) {
      return sameInode;
    }
    if (old == null || old.type() != status.type() || old.chunkListOffset() == Entry.HARD_LINK) {
      return null;
    }
    // A much smaller file under the old name suggests log rotation: the old file was renamed, so
    // leave it as the base for its new name.
    boolean replacesOld = isPooled && Entry.sizeOf(status) >= old.size() / 2;
    return old.poolId() == 0 || (replacesOld && claimedPoolIds.get(old.poolId()) == 0) ? old : null;
  }

  /** Makes the receiver link the name to the base, or remove the name if there is no base. */
  private void relink(
      String name, @Nullable Entry old, @Nullable Entry base, ReceiverCursor receiver)
      throws IOException {
    if (old != null && base != null && old.poolId() == base.poolId()) {
      return;
    }
    receiver.enterDirectory();
    if (old != null) {
      Step.REMOVE.write(out, name);
    }
    if (base != null) {
      Step.LINK.write(out, name);
      out.writeLong(base.poolId());
    }
  }
}
