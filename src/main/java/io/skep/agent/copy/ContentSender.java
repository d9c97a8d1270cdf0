package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends one file in a pass of an incremental tree copy: its attributes, and the chunks whose hashes
 * differ from the receiver's copy. A {@link Step} is an opcode of the stream, and an {@link Entry}
 * the sender's record of a file that the receiver has.
 */
final class ContentSender implements AutoCloseable {
  private final TreeSender.Pass pass;
  private final ChangeStamps stamps; // timestamps by which the next pass detects changes
  private final ScratchFile chunkLists;
  private final DataOutputStream out;
  private final ChunkReader reader = new ChunkReader();

  /** The {@code chunkLists} file holds the chunk hashes of this pass and of all earlier ones. */
  ContentSender(
      TreeSender.Pass pass, ChangeStamps stamps, ScratchFile chunkLists, DataOutputStream out) {
    this.pass = pass;
    this.stamps = stamps;
    this.chunkLists = chunkLists;
    this.out = out;
  }

  /** Reports progress for a file whose content need not be read. */
  void reportSkipped(FileStatus status) {
    pass.progress().accept(status.allocated());
  }

  /** Sends a file and returns its new entry. {@code base} is the receiver's version, or null. */
  Entry send(String name, Inode inode, FileStatus status, String linkTarget, @Nullable Entry base)
      throws IOException {
    long poolId = base == null ? 0 : base.poolId(); // ID of the receiver's link for renames
    if (!status.isRegular()) {
      Entry.ChangeStamp stamp = stamps.beforeReading(inode, status);
      Attributes attributes = Attributes.of(inode, status, pass.idMapping());
      Step.NODE.write(out, name); // a symbolic link or special file
      out.writeBoolean(base == null);
      Wire.writeText(out, linkTarget);
      out.writeLong(status.device());
      attributes.write(out);
      return new Entry(name, status.type(), status.device(), linkTarget, 0, poolId, stamp);
    }
    try (Inode file = inode.open(false)) { // read-only
      Step.OPEN.write(out, name);
      out.writeBoolean(base == null);
      Entry.ChangeStamp stamp;
      long chunkListOffset;
      if (base != null && base.hasContentOf(status)) { // unchanged, by inode, size and times
        stamp = Entry.ChangeStamp.of(status, true); // true: the ctime is reliable
        chunkListOffset = base.chunkListOffset();
        reportSkipped(status);
      } else {
        stamp = stamps.beforeReading(file, status);
        chunkListOffset = chunkLists.size();
        sendChunks(file, status, base);
      }
      Attributes attributes = Attributes.of(file, status, pass.idMapping());
      if (pass.isFinal() && !file.status().isUnchangedSince(status)) {
        throw TreeDiff.changedInFinalPass();
      }
      Step.CLOSE.write(out);
      out.writeLong(status.size());
      attributes.write(out);
      return new Entry(name, FileStatus.S_IFREG, status.size(), "", chunkListOffset, poolId, stamp);
    }
  }

  /** Sends the changed chunks. If the file shrinks meanwhile, the copy ends in a hole for now. */
  private void sendChunks(Inode file, FileStatus status, @Nullable Entry base) throws IOException {
    RemoteChunks remote =
        new RemoteChunks(base == null ? null : chunkLists.readFrom(base.chunkListOffset(), 1024));
    long end = 0;
    reader.begin(status);
    for (FileChunk chunk = reader.next(file); chunk != null; chunk = reader.next(file)) {
      punch(remote, end, chunk.offset);
      if (!chunk.isSameAs(remote.next)) {
        Step.WRITE.write(out);
        chunk.write(out);
        out.write(reader.bytes(), 0, chunk.length);
      }
      chunk.write(chunkLists.appendStream());
      end = chunk.end();
      pass.progress().accept(chunk.length);
    }
    punch(remote, end, status.size());
    FileChunk.writeEnd(chunkLists.appendStream());
  }

  /** Tells the receiver to punch a hole in this range, if its copy has data there. */
  private void punch(RemoteChunks remote, long from, long to) throws IOException {
    remote.skipTo(to);
    if (from < to && remote.end > from) {
      Step.PUNCH.write(out);
      out.writeLong(from);
      out.writeLong(to - from);
    }
  }

  @Override
  public void close() {
    reader.close();
  }

  /** A cursor over the chunks that the receiver already has. */
  private static final class RemoteChunks {
    private final @Nullable DataInputStream in;
    private @Nullable FileChunk next;

    /** The end offset of the last skipped chunk. */
    private long end;

    RemoteChunks(@Nullable DataInputStream in) throws IOException {
      this.in = in;
      this.next = in == null ? null : FileChunk.read(in);
    }

    void skipTo(long offset) throws IOException {
      while (in != null && next != null && next.offset < offset) {
        end = next.end();
        next = FileChunk.read(in);
      }
    }
  }
}
