package io.skep.audit.proof;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;

/** A text, which ends with a newline, with signatures, as in C2SP {@code signed-note}. */
public record SignedNote(String text, List<Line> signatures) {
  static final String SIGNATURE_PREFIX = "\u2014 ";

  private static final String SEPARATOR = "\n\n";

  /** A signature line, with the name and the ID of the signer's key. */
  public record Line(String name, int id, byte[] signature) {}

  public SignedNote {
    signatures = List.copyOf(signatures);
  }

  /** Does not check the signatures. Throws IllegalArgumentException for a malformed note. */
  public static SignedNote parse(String note) {
    int end = note.lastIndexOf(SEPARATOR);
    if (end < 0 || !note.endsWith("\n")) {
      throw new IllegalArgumentException(
          "not a signed note (expected: a text, an empty line and signatures)");
    }
    List<Line> lines = new ArrayList<>();
    note.substring(end + SEPARATOR.length())
        .lines()
        .forEach(line -> lines.add(parseSignature(line)));
    return new SignedNote(note.substring(0, end + 1), lines);
  }

  private static Line parseSignature(String text) {
    String[] fields = text.split(" ", -1);
    if (text.startsWith(SIGNATURE_PREFIX) && fields.length == 3) {
      byte[] idAndSignature = Base64.getDecoder().decode(fields[2]);
      if (idAndSignature.length > Integer.BYTES
          && Base64.getEncoder().encodeToString(idAndSignature).equals(fields[2])) {
        return new Line(
            fields[1],
            ByteBuffer.wrap(idAndSignature).getInt(),
            Arrays.copyOfRange(idAndSignature, Integer.BYTES, idAndSignature.length));
      }
    }
    throw new IllegalArgumentException(
        "signature: " + text + " (expected: '" + SIGNATURE_PREFIX + "NAME SIGNATURE')");
  }

  /** Returns the given keys that have signed; throws if one of their signatures does not verify. */
  public List<VerifierKey> signedBy(Collection<VerifierKey> keys) throws VerificationException {
    List<VerifierKey> signers = new ArrayList<>();
    for (VerifierKey key : keys) {
      for (Line line : signatures) {
        if (line.name().equals(key.name()) && line.id() == key.id()) {
          if (!key.verifies(text, line.signature())) {
            throw new VerificationException("the signature is not one of " + key);
          }
          signers.add(key);
        }
      }
    }
    return signers;
  }
}
