package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * In a pass of an incremental tree copy, chooses which of the receiver's existing files (the
 * "base") becomes the copy of a file, and updates it.
 *
 * <p>The receiver keeps an extra, numbered hard link to each large or hard-linked file in a
 * directory called the pool. So it can link such a file under a new name without knowing the old
 * name, even after that is gone. In one pass, at most one of the sender's inodes claims a pool
 * file.
 */
final class FileSender {
  /** Makes the receiver enter the file's directory, if it has not yet. */
  interface Lead {
    void here() throws IOException;
  }

  private final Index before;
  private final Index after;
  private final DiskMap claimed;
  private final ContentSender content;
  private final DataOutputStream out;
  private long highestPooled;

  FileSender(
      Index before, Index after, DiskMap claimed, ContentSender content, DataOutputStream out) {
    this.before = before;
    this.after = after;
    this.claimed = claimed;
    this.content = content;
    this.out = out;
    this.highestPooled = before.highestPooled();
  }

  /**
   * Sends a file, and returns its new index entry; null, with nothing sent, if the file is gone.
   *
   * @param old the receiver's current entry under this name, which is not a directory
   */
  @Nullable Entry send(Directory parent, String name, Status status, @Nullable Entry old, Lead lead)
      throws IOException {
    boolean isPooled = Entry.isPooled(status);
    Entry first = isPooled ? after.ofInode(status.inode()) : null;
    if (first != null) {
      put(name, old, first, lead);
      return new Entry(
          name, status.type(), 0, "", Entry.ELSEWHERE, first.pooled(), Entry.Stamp.NONE);
    }
    Entry base = base(status, old);
    Entry sent;
    if (base != null && base.isUpToDate(status)) {
      put(name, old, base, lead);
      content.passOver(status);
      sent = base;
    } else {
      try (Inode held = parent.hold(name)) {
        Status now = held == null ? null : held.status();
        if (held == null
            || now == null
            || now.inode() != status.inode()
            || now.type() != status.type()) {
          return null;
        }
        String target = now.type() == Status.SYMBOLIC_LINK ? held.readLink() : "";
        if (base != null
            && !now.isRegular()
            && (base.size() != now.device() || !base.target().equals(target))) {
          base = null;
        }
        put(name, old, base, lead);
        lead.here();
        sent = content.send(name, held, now, target, base);
      }
    }
    long pooled = sent.pooled();
    if (pooled != 0) {
      claimed.put(pooled, 1);
    } else if (isPooled) {
      pooled = ++highestPooled;
      lead.here();
      Step.POOL.write(out, name);
      out.writeLong(pooled);
    }
    return new Entry(
        name, sent.type(), sent.size(), sent.target(), sent.pieces(), pooled, sent.stamp());
  }

  /** Returns the receiver's file that is the best starting point, or null to create a new file. */
  private @Nullable Entry base(Status status, @Nullable Entry old) throws IOException {
    boolean isPooled = Entry.isPooled(status);
    Entry ofInode = isPooled ? before.ofInode(status.inode()) : null;
    if (ofInode != null && ofInode.type() == status.type() && claimed.get(ofInode.pooled()) == 0) {
      return ofInode;
    }
    if (old == null || old.type() != status.type() || old.pieces() == Entry.ELSEWHERE) {
      return null;
    }
    // A much smaller file under the old name suggests log rotation: leave the old file for its new
    // name.
    boolean replacesIt = isPooled && Entry.sizeOf(status) >= old.size() / 2;
    return old.pooled() == 0 || (replacesIt && claimed.get(old.pooled()) == 0) ? old : null;
  }

  /** Makes the receiver link the name to the base, or remove the name if there is no base. */
  private void put(String name, @Nullable Entry old, @Nullable Entry base, Lead lead)
      throws IOException {
    if (old != null && base != null && old.pooled() == base.pooled()) {
      return;
    }
    lead.here();
    if (old != null) {
      Step.REMOVE.write(out, name);
    }
    if (base != null) {
      Step.LINK.write(out, name);
      out.writeLong(base.pooled());
    }
  }
}
