package io.skep.audit.proof;

import java.util.List;

/**
 * The signed head of a log's Merkle tree, as in C2SP {@code tlog-checkpoint}: the log's name
 * ({@code origin}), the number of leaves, and the root hash.
 */
public record Checkpoint(String origin, long size, Hash root) {
  private static final int MIN_LINES = 3;

  /** Parses a note's text; throws {@link IllegalArgumentException} if it is no checkpoint. */
  public static Checkpoint of(SignedNote note) {
    List<String> lines = note.text().lines().toList();
    if (lines.size() < MIN_LINES || !lines.get(1).matches("0|[1-9]\\d{0,17}")) {
      throw new IllegalArgumentException(
          "not a checkpoint (expected: lines with origin, size and root)");
    }
    return new Checkpoint(lines.getFirst(), Long.parseLong(lines.get(1)), Hash.parse(lines.get(2)));
  }

  public String sign(SignerKey key) {
    return key.signedNote(text());
  }

  /** Returns the lines that are signed; a note may have extension lines after them. */
  String text() {
    return origin + "\n" + size + "\n" + root + "\n";
  }
}
