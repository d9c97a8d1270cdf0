package io.skep.audit.proof;

import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/**
 * Checks that the events without content ("gaps") in a section of a log export match the section's
 * signed list. A section is a tile of 256 events, or the events from outside the exported range.
 */
final class GapGroup {
  private final String name;
  private final List<Long> indexes = new ArrayList<>();
  private final BitSet blank = new BitSet();

  GapGroup(String name) {
    this.name = name;
  }

  void add(long index, boolean isBlank) {
    blank.set(indexes.size(), isBlank);
    indexes.add(index);
  }

  /** Throws unless the {@linkplain ExportLines#gaps signed list} matches the actual gaps. */
  void requireSigned(String gaps, Hash root, List<VerifierKey> signers) throws ForgedException {
    BitSet differing = listed(gaps, root, signers);
    differing.xor(blank);
    int first = differing.nextSetBit(0);
    if (first >= indexes.size()) {
      throw changed();
    }
    if (first >= 0) {
      throw new ForgedException(
          "event %d was %s after the file was signed"
              .formatted(indexes.get(first), blank.get(first) ? "blanked" : "filled in"));
    }
  }

  private BitSet listed(String gaps, Hash root, List<VerifierKey> signers) throws ForgedException {
    if (gaps.isEmpty()) {
      return new BitSet();
    }
    try {
      SignedNote note = SignedNote.parse(gaps);
      String prefix = ExportLines.gapsPrefix(root, name);
      if (!note.text().startsWith(prefix) || note.signedBy(signers).isEmpty()) {
        throw changed();
      }
      return BitSet.valueOf(
          Base64.getDecoder().decode(note.text().substring(prefix.length()).strip()));
    } catch (IllegalArgumentException _) {
      throw changed();
    }
  }

  private ForgedException changed() {
    return new ForgedException("the list of events without content was changed (" + name + ")");
  }
}
