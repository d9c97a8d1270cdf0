package io.skep.audit.eventtree;

import io.skep.audit.proof.Hash;
import io.skep.audit.proof.MerkleProof;
import io.skep.audit.proof.VerifierKey;
import java.util.Base64;
import java.util.List;

/** The tree at the size of a checkpoint. It does not change any more. */
public final class SignedTree {
  private final long size;
  private final String checkpoint;
  private final VerifierKey key;
  private final TreeFiles files;
  private final LogPages log;

  SignedTree(long size, String checkpoint, VerifierKey key, TreeFiles files, LogPages log) {
    this.size = size;
    this.checkpoint = checkpoint;
    this.key = key;
    this.files = files;
    this.log = log;
  }

  /** The signed checkpoint, as in C2SP {@code tlog-checkpoint}. */
  public String checkpoint() {
    return checkpoint;
  }

  /**
   * What a witness must be sent to get its signature: the body of {@code add-checkpoint} in C2SP
   * {@code tlog-witness}.
   *
   * @param old how many events there were when it signed last, 0 for never
   * @throws IllegalArgumentException if there are fewer events now
   */
  public String forWitness(long old) {
    return "old "
        + old
        + "\n"
        + lines(MerkleProof.consistency(old, size, files))
        + "\n"
        + checkpoint;
  }

  /**
   * Proves that an event is in the log, as in C2SP {@code tlog-proof}. The extra data is the leaf.
   *
   * @param index of the event, from 1
   * @throws IllegalArgumentException if there is no such event
   */
  public String proofOf(long index) {
    if (index < 1 || index > size) {
      throw new IllegalArgumentException("event: " + index + " (expected: 1 to " + size + ")");
    }
    String path = lines(MerkleProof.inclusion(index - 1, size, files));
    StringBuilder leaf = new StringBuilder();
    log.read(
        index,
        1,
        event -> leaf.append(Base64.getEncoder().encodeToString(event.event().toBytes())));
    return "c2sp.org/tlog-proof@v1\nextra "
        + leaf
        + "\nindex "
        + (index - 1)
        + "\n"
        + path
        + "\n"
        + checkpoint;
  }

  private static String lines(List<Hash> hashes) {
    StringBuilder lines = new StringBuilder();
    hashes.forEach(hash -> lines.append(hash).append('\n'));
    return lines.toString();
  }

  /** All events of the tree as a file that can be verified on its own. */
  public Export export() {
    return new Export(size, checkpoint, key, files, log);
  }
}
