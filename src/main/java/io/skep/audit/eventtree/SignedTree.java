package io.skep.audit.eventtree;

import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.MerkleProof;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.VerifierKey;
import io.skep.journal.EventLog;
import java.util.Base64;
import java.util.List;

/** An immutable, signed snapshot of the event log's Merkle tree, which produces proofs. */
public final class SignedTree {
  private final long size;
  private final Hash root;
  private final String checkpoint;
  private final SignerKey signer;
  private final TreeFiles files;
  private final EventLog log;

  SignedTree(CompactRange range, SignerKey signer, TreeFiles files, EventLog log) {
    this.size = range.size();
    this.root = range.root();
    this.checkpoint = new Checkpoint(signer.verifier().name(), size, root).sign(signer);
    this.signer = signer;
    this.files = files;
    this.log = log;
  }

  /** Returns the tree at an earlier size, at least the number of events moved to the archive. */
  public SignedTree at(long earlierSize) {
    return new SignedTree(files.rangeAt(earlierSize), signer, files, log);
  }

  public Hash root() {
    return root;
  }

  public VerifierKey verifierKey() {
    return signer.verifier();
  }

  /** Returns the hashes that another manager needs to extend this tree without its events. */
  public byte[] hashesToExtend() {
    return files.rightEdge(size);
  }

  /** The signed checkpoint, as in C2SP {@code tlog-checkpoint}. */
  public String checkpoint() {
    return checkpoint;
  }

  /**
   * Returns the body of {@code add-checkpoint} in C2SP {@code tlog-witness}, which asks a third
   * party to cosign the checkpoint. {@code oldSize} is the size that it last signed, or 0. Throws
   * {@link IllegalArgumentException} if that size is beyond this tree or within the archive.
   */
  public String witnessRequest(long oldSize) {
    if (oldSize > 0 && oldSize < log.lastArchivedIndex()) {
      throw new IllegalArgumentException(
          "old: %d (expected: at least %d, as the earlier events are in the archive; 'skep verify --archive' checks them)"
              .formatted(oldSize, log.lastArchivedIndex()));
    }
    return "old "
        + oldSize
        + "\n"
        + lines(MerkleProof.consistency(oldSize, size, files))
        + "\n"
        + checkpoint;
  }

  /**
   * Proves that an event (from 1) is in the log, as in C2SP {@code tlog-proof}, with the leaf as
   * extra data. Throws {@link IllegalArgumentException} if there is no such event.
   */
  public String inclusionProof(long index) {
    long archived = log.lastArchivedIndex();
    if (index <= archived || index > size) {
      throw new IllegalArgumentException(
          "event: %d (expected: %d to %d%s)"
              .formatted(
                  index,
                  archived + 1,
                  size,
                  archived == 0 ? "" : "; the earlier ones are in the archive"));
    }
    String path = lines(MerkleProof.inclusion(index - 1, size, files));
    StringBuilder leaf = new StringBuilder();
    new LogPages(log)
        .read(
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

  /** Returns an export of all unarchived events, as a file that can be verified on its own. */
  public Export export() {
    return new Export(new Checkpoint(signer.verifier().name(), size, root), signer, files, log);
  }
}
