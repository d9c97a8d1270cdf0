package io.skep.audit.proof;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.fuzz.FuzzTarget;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Parses a text as a leaf, a key and a checkpoint, which anybody can sign with their own key. */
public final class ProofPartTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    SignerKey signer = ExportTarget.signer();
    return List.of(
        ExportTarget.event(1).toBytes(),
        signer.verifier().toString().getBytes(UTF_8),
        new Checkpoint("skep/fuzz", 3, Hash.EMPTY).sign(signer).getBytes(UTF_8));
  }

  @Override
  public List<String> words() {
    return List.of("\n\n", "+", "=", "\\\"", "\\u0000", "+999999999", "\u00e2\u0080\u0094 ");
  }

  @Override
  public boolean accepts(byte[] input) {
    String text = new String(input, UTF_8);
    Optional<EventRecord> leaf = parsed(() -> EventRecord.parse(input));
    leaf.ifPresent(ProofPartTarget::checkLeaf);
    Optional<VerifierKey> key = parsed(() -> VerifierKey.parse(text));
    key.ifPresent(
        read -> requireEqual(VerifierKey.parse(read.toString()), read, "a key reads the same"));
    Optional<Checkpoint> checkpoint = parsed(() -> Checkpoint.of(SignedNote.parse(text)));
    checkpoint.ifPresent(read -> require(read.size() >= 0, "a tree has a size"));
    return leaf.isPresent() || key.isPresent() || checkpoint.isPresent();
  }

  /** A restore turns digest and time into bytes and milliseconds. */
  private static void checkLeaf(EventRecord leaf) {
    requireEqual(
        EventRecord.parse(leaf.toBytes()).toBytes(), leaf.toBytes(), "a leaf reads the same");
    requireEqual(HexFormat.of().parseHex(leaf.payload()).length, Hash.BYTES, "it has a SHA-256");
    var _ = leaf.time().toEpochMilli();
  }

  private static <T> Optional<T> parsed(Supplier<T> parser) {
    try {
      return Optional.of(parser.get());
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
  }
}
