package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Sends the attributes of a file, and those of its pieces that the receiver lacks. */
final class ContentSender implements AutoCloseable {
  private final TreeSender.Pass pass;
  private final Stamps stamps;
  private final Scratch lists;
  private final DataOutputStream out;
  private final PieceReader reader = new PieceReader();

  /**
   * Creates one for a pass.
   *
   * @param lists has the lists of pieces of this pass and of all earlier ones
   */
  ContentSender(TreeSender.Pass pass, Stamps stamps, Scratch lists, DataOutputStream out) {
    this.pass = pass;
    this.stamps = stamps;
    this.lists = lists;
    this.out = out;
  }

  /** Counts a file that needs no reading as done. */
  void passOver(Status status) {
    pass.progress().accept(status.allocated());
  }

  /**
   * Returns what the receiver then has.
   *
   * @param base what it has under the name now; null if nothing
   */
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

  /** A file that shrinks meanwhile gets a hole at its end, until the next pass. */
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

  /** Removes the data that the receiver has where the file has a hole. */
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

  /** The pieces that the receiver has. */
  private static final class Earlier {
    private final @Nullable DataInputStream in;
    private @Nullable Piece next;

    /** Where the last piece before the next one ends. */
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
