package io.skep.audit.proof;

import java.util.List;

/**
 * What is signed of a tree, as in C2SP {@code tlog-checkpoint}.
 *
 * @param origin names the log
 * @param size how many leaves the tree has
 * @param root its root
 */
public record Checkpoint(String origin, long size, Hash root) {
  private static final int LINES = 3;

  /**
   * Reads the text of a note.
   *
   * @throws IllegalArgumentException if it has another form
   */
  public static Checkpoint of(SignedNote note) {
    List<String> lines = note.text().lines().toList();
    if (lines.size() < LINES || !lines.get(1).matches("0|[1-9]\\d{0,17}")) {
      throw new IllegalArgumentException(
          "not a checkpoint (expected: lines with origin, size and root)");
    }
    return new Checkpoint(lines.getFirst(), Long.parseLong(lines.get(1)), Hash.parse(lines.get(2)));
  }

  /** Returns the note with this checkpoint and the signature of a key. */
  public String signed(SignerKey key) {
    return key.note(text());
  }

  /** Returns the lines that are signed; a note may have extension lines after them. */
  String text() {
    return origin + "\n" + size + "\n" + root + "\n";
  }
}
