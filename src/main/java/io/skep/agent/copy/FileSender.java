package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the receiver's files becomes the copy of a file, and brings it up to date.
 *
 * <p>The receiver has a further name for each large or hard-linked file, in its pool. So it can
 * link such a file under a new name without being told where the old one is, or after that is gone.
 * In one pass, a file of the pool is claimed by at most one of the sender's inodes.
 */
final class FileSender {
  /** Makes sure that the receiver is in the file's directory. */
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
   * Returns what the receiver then has under the name; null, with nothing sent, if the file is
   * gone.
   *
   * @param old what it has there now, which is no directory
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

  /** Returns the receiver's file that is nearest to this one, or null to make a new one. */
  private @Nullable Entry base(Status status, @Nullable Entry old) throws IOException {
    boolean isPooled = Entry.isPooled(status);
    Entry ofInode = isPooled ? before.ofInode(status.inode()) : null;
    if (ofInode != null && ofInode.type() == status.type() && claimed.get(ofInode.pooled()) == 0) {
      return ofInode;
    }
    if (old == null || old.type() != status.type() || old.pieces() == Entry.ELSEWHERE) {
      return null;
    }
    // A much smaller file under the old name is a new log, and the old one is still to be found.
    boolean replacesIt = isPooled && Entry.sizeOf(status) >= old.size() / 2;
    return old.pooled() == 0 || (replacesIt && claimed.get(old.pooled()) == 0) ? old : null;
  }

  /** Lets the name stand for the base, or for nothing if there is none. */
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
