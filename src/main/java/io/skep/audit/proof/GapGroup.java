package io.skep.audit.proof;

import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/**
 * Checks that the events whose payload was removed ("emptied" events, or "gaps") in a group of a
 * log export match the group's signed list. A group is 256 consecutive events, or the events from
 * outside the exported range. The list is a bit set, signed with the export's root hash.
 */
final class GapGroup {
  private final String name;
  private final List<Long> indexes = new ArrayList<>();
  private final BitSet emptied = new BitSet();

  GapGroup(String name) {
    this.name = name;
  }

  void add(long index, boolean isEmptied) {
    emptied.set(indexes.size(), isEmptied);
    indexes.add(index);
  }

  /** Throws unless the {@linkplain ExportLines#gaps signed list} matches the actual gaps. */
  void requireSigned(String signedList, Hash root, List<VerifierKey> signers)
      throws VerificationException {
    BitSet differing = parseSignedList(signedList, root, signers);
    differing.xor(emptied);
    int first = differing.nextSetBit(0);
    if (first >= indexes.size()) {
      throw listChanged();
    }
    if (first >= 0) {
      throw new VerificationException(
          "event %d was %s after the file was signed"
              .formatted(indexes.get(first), emptied.get(first) ? "blanked" : "filled in"));
    }
  }

  private BitSet parseSignedList(String signedList, Hash root, List<VerifierKey> signers)
      throws VerificationException {
    if (signedList.isEmpty()) {
      return new BitSet();
    }
    try {
      SignedNote note = SignedNote.parse(signedList);
      String prefix = ExportLines.gapsPrefix(root, name);
      if (!note.text().startsWith(prefix) || note.signedBy(signers).isEmpty()) {
        throw listChanged();
      }
      return BitSet.valueOf(
          Base64.getDecoder().decode(note.text().substring(prefix.length()).strip()));
    } catch (IllegalArgumentException _) {
      throw listChanged();
    }
  }

  private VerificationException listChanged() {
    return new VerificationException(
        "the list of events without content was changed (" + name + ")");
  }
}
