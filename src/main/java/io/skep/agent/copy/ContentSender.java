package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends one file in a pass of an incremental tree copy: its attributes, and those chunks of its
 * content whose hashes differ from the receiver's copy.
 */
final class ContentSender implements AutoCloseable {
  private final TreeSender.Pass pass;
  private final Stamps stamps;
  private final Scratch lists;
  private final DataOutputStream out;
  private final PieceReader reader = new PieceReader();

  /** The {@code chunkLists} file holds the chunk hashes of this pass and of all earlier ones. */
  ContentSender(TreeSender.Pass pass, Stamps stamps, Scratch lists, DataOutputStream out) {
    this.pass = pass;
    this.stamps = stamps;
    this.lists = lists;
    this.out = out;
  }

  /** Reports progress for a file whose content need not be read. */
  void passOver(Status status) {
    pass.progress().accept(status.allocated());
  }

  /** Sends a file, given the receiver's current version (or null); returns the new index entry. */
  Entry send(String name, Inode held, Status status, String target, @Nullable Entry base)
      throws IOException {
    long pooled = base == null ? 0 : base.pooled();
    if (!status.isRegular()) {
      Entry.Stamp stamp = stamps.beforeReading(held, status);
      Attributes attributes = Attributes.of(held, status, pass.owners());
      Step.NODE.write(out, name);
      out.writeBoolean(base == null);
      Wire.writeText(out, target);
      out.writeLong(status.device());
      attributes.write(out);
      return new Entry(name, status.type(), status.device(), target, 0, pooled, stamp);
    }
    try (Inode file = held.open(false)) {
      Step.OPEN.write(out, name);
      out.writeBoolean(base == null);
      Entry.Stamp stamp;
      long pieces;
      if (base != null && base.hasContentOf(status)) {
        stamp = Entry.Stamp.of(status, true);
        pieces = base.pieces();
        passOver(status);
      } else {
        stamp = stamps.beforeReading(file, status);
        pieces = lists.end();
        sendPieces(file, status, base);
      }
      Attributes attributes = Attributes.of(file, status, pass.owners());
      if (pass.last() && !file.status().isUnchangedSince(status)) {
        throw Comparison.changedInLastPass();
      }
      Step.CLOSE.write(out);
      out.writeLong(status.size());
      attributes.write(out);
      return new Entry(name, Status.REGULAR, status.size(), "", pieces, pooled, stamp);
    }
  }

  /** Sends the changed chunks. If the file shrinks, the copy ends in a hole until the next pass. */
  private void sendPieces(Inode file, Status status, @Nullable Entry base) throws IOException {
    Earlier earlier = new Earlier(base == null ? null : lists.from(base.pieces(), 1024));
    long end = 0;
    reader.begin(status);
    for (Piece piece = reader.next(file); piece != null; piece = reader.next(file)) {
      punch(earlier, end, piece.offset);
      if (!piece.isSameAs(earlier.next)) {
        Step.WRITE.write(out);
        piece.write(out);
        out.write(reader.bytes(), 0, piece.length);
      }
      piece.write(lists.out());
      end = piece.end();
      pass.progress().accept(piece.length);
    }
    punch(earlier, end, status.size());
    Piece.writeEnd(lists.out());
  }

  /** Tells the receiver to punch a hole in this range, if its copy has data there. */
  private void punch(Earlier earlier, long from, long to) throws IOException {
    earlier.passAllBefore(to);
    if (from < to && earlier.end > from) {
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
  private static final class Earlier {
    private final @Nullable DataInputStream in;
    private @Nullable Piece next;

    /** The end offset of the last skipped chunk. */
    private long end;

    Earlier(@Nullable DataInputStream in) throws IOException {
      this.in = in;
      this.next = in == null ? null : Piece.read(in);
    }

    void passAllBefore(long offset) throws IOException {
      while (in != null && next != null && next.offset < offset) {
        end = next.end();
        next = Piece.read(in);
      }
    }
  }
}
