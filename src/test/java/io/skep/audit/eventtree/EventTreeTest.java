package io.skep.audit.eventtree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sigstore.merkle.InclusionProofVerificationException;
import dev.sigstore.merkle.InclusionProofVerifier;
import dev.sigstore.rekor.client.Checkpoints;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.ProofVerifier;
import io.skep.audit.proof.SignedNote;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.TilePath;
import io.skep.external.files.Directories;
import io.skep.journal.raft.TestJournal;
import io.skep.testbed.Wait;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tree has exactly the events of the log, whatever happens to it or to the log. */
@Tag("integration")
final class EventTreeTest {
  private static final SignerKey SIGNER = SignerKey.create("skep/abc");

  @TempDir Path folder;
  private TestJournal journal;
  private int written;

  @BeforeEach
  void open() throws IOException {
    journal = TestJournal.open(folder.resolve("journal"));
  }

  @AfterEach
  void close() {
    journal.close();
  }

  private void write(int events) {
    for (int event = 0; event < events; event++) {
      written++;
      journal.writeText("a", written, "a-" + written);
    }
  }

  private EventTree tree(String name) throws IOException {
    return EventTree.open(journal.log(), folder.resolve(name), SIGNER);
  }

  private static Checkpoint checkpoint(EventTree tree) throws InterruptedException {
    return Checkpoint.of(SignedNote.parse(tree.awaitSigned(Wait.TIMEOUT).checkpoint()));
  }

  /** Returns the checkpoint that a tree has which is built from the first event on. */
  private Checkpoint anew() throws IOException, InterruptedException {
    try (EventTree tree = tree("anew-" + written)) {
      assertThat(checkpoint(tree).root()).isEqualTo(LogRoot.of(journal.log()));
      return checkpoint(tree);
    }
  }

  @Test
  void aTreeGoesOnWhereItWasStopped() throws Exception {
    write(300);
    try (EventTree tree = tree("tree")) {
      assertThat(checkpoint(tree)).isEqualTo(anew());
      write(10);
      assertThat(checkpoint(tree)).isEqualTo(anew());
    }
    write(250);
    try (EventTree tree = tree("tree")) {
      assertThat(checkpoint(tree)).isEqualTo(anew());
      assertThat(tree.error()).isEmpty();
      assertThat(tree.tile(0, new TilePath(1, 256))).isPresent();
      assertThat(tree.tile(0, new TilePath(2, 256))).isEmpty();
      assertThat(tree.tile(1, new TilePath(0, 2)).map(Hash::split).orElseThrow())
          .element(1)
          .isEqualTo(Hash.root(tree.tile(0, new TilePath(1, 256)).map(Hash::split).orElseThrow()));
    }
  }

  /** A crash leaves any part of what was written after the frontier. */
  @Test
  void whatACrashHasHalfWrittenIsWrittenAgain() throws Exception {
    write(300);
    Path hashes = folder.resolve("tree/level-0");
    try (EventTree tree = tree("tree")) {
      checkpoint(tree);
    }
    Files.write(hashes, new byte[1000], StandardOpenOption.APPEND);
    write(300);
    try (EventTree tree = tree("tree")) {
      assertThat(checkpoint(tree)).isEqualTo(anew());
    }
  }

  @Test
  void damagedOrDeletedHashesAreBuiltAnew() throws Exception {
    write(300);
    Path hashes = folder.resolve("tree");
    try (EventTree tree = tree("tree")) {
      checkpoint(tree);
    }
    Files.write(hashes.resolve("level-0"), new byte[300 * Hash.BYTES]);
    try (EventTree tree = tree("tree")) {
      assertThat(checkpoint(tree)).isEqualTo(anew());
    }
    Directories.delete(hashes);
    try (EventTree tree = tree("tree")) {
      assertThat(checkpoint(tree)).isEqualTo(anew());
    }
  }

  @Test
  void aLogThatWasChangedIsNotSigned() throws Exception {
    write(20);
    try (EventTree tree = tree("tree")) {
      checkpoint(tree);
    }
    try (TestJournal other = TestJournal.open(folder.resolve("other"))) {
      for (int event = 1; event <= 30; event++) {
        other.writeText("a", event, "b-" + event);
      }
      try (EventTree tree = EventTree.open(other.log(), folder.resolve("tree"), SIGNER)) {
        assertThatThrownBy(() -> tree.awaitSigned(Wait.TIMEOUT))
            .isInstanceOf(TreeUnavailableException.class)
            .hasMessageContaining(
                "event 21 is not the one that this manager had in its log before");
        assertThat(tree.error()).isPresent();
      }
    }
  }

  @Test
  void aLogWhoseEndWasRemovedIsNotSigned() throws Exception {
    write(20);
    try (EventTree tree = tree("tree")) {
      checkpoint(tree);
    }
    try (TestJournal shorter = TestJournal.open(folder.resolve("shorter"));
        EventTree tree = EventTree.open(shorter.log(), folder.resolve("tree"), SIGNER)) {
      assertThatThrownBy(() -> tree.awaitSigned(Wait.TIMEOUT))
          .isInstanceOf(TreeUnavailableException.class)
          .hasMessageStartingWith("the log ends at event 1, but this manager had 21 events before");
    }
  }

  @Test
  void anExportIsVerified() throws Exception {
    write(600);
    try (EventTree tree = tree("tree")) {
      Export export = tree.awaitSigned(Wait.TIMEOUT).export();
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      for (var piece = export.next(); piece.isPresent(); piece = export.next()) {
        file.writeBytes(piece.get());
      }
      var verified =
          ExportVerifier.verify(
              new ByteArrayInputStream(file.toByteArray()),
              List.of(tree.verifierKey()),
              null,
              (events, size) -> {});
      assertThat(verified.checkpoint()).isEqualTo(checkpoint(tree));
      assertThat(verified.checkpoint().size()).isEqualTo(601);
    }
  }

  @Test
  void proofsHoldForWitnessesAndForSingleEvents() throws Exception {
    write(40);
    try (EventTree tree = tree("tree")) {
      Checkpoint before = checkpoint(tree);
      write(50);
      SignedTree signed = tree.awaitSigned(Wait.TIMEOUT);
      Checkpoint now = checkpoint(tree);
      List<String> lines = signed.witnessRequest(before.size()).lines().toList();
      assertThat(lines.getFirst()).isEqualTo("old 41");
      assertThat(
              ProofVerifier.connects(
                  before.size(), before.root(), now.size(), now.root(), hashes(lines, 1)))
          .isTrue();

      List<String> proof = signed.inclusionProof(17).lines().toList();
      byte[] leaf = Base64.getDecoder().decode(proof.get(1).substring("extra ".length()));
      assertThat(proof.get(2)).isEqualTo("index 16");
      assertThat(
              ProofVerifier.includes(16, Hash.leaf(leaf), now.size(), now.root(), hashes(proof, 3)))
          .isTrue();

      ByteBuffer entries = ByteBuffer.wrap(tree.entries(new TilePath(0, 17)).orElseThrow());
      for (int skipped = 0; skipped < 16; skipped++) {
        entries.position(entries.position() + Short.BYTES + entries.getShort(entries.position()));
      }
      assertThat(entries.slice(entries.position() + Short.BYTES, leaf.length))
          .isEqualTo(ByteBuffer.wrap(leaf));
    }
  }

  /** The library that verifies signatures of Java packages in the public log of Sigstore. */
  @Test
  void sigstoreVerifiesCheckpointsAndProofs() throws Exception {
    write(300);
    try (EventTree tree = tree("tree")) {
      SignedTree signed = tree.awaitSigned(Wait.TIMEOUT);
      var checkpoint = Checkpoints.from(signed.checkpoint());
      assertThat(checkpoint.getOrigin()).isEqualTo("skep/abc");
      assertThat(checkpoint.getSize()).isEqualTo(301);
      assertThat(checkpoint.getSignatures().getFirst().getIdentity()).isEqualTo("skep/abc");
      byte[] root = Base64.getDecoder().decode(checkpoint.getBase64Hash());
      for (int index : List.of(1, 128, 256, 257, 301)) {
        List<String> proof = signed.inclusionProof(index).lines().toList();
        byte[] leaf = Base64.getDecoder().decode(proof.get(1).substring("extra ".length()));
        List<byte[]> path = hashes(proof, 3).stream().map(Hash::bytes).toList();
        InclusionProofVerifier.verify(
            Hash.leaf(leaf).bytes(), index - 1, checkpoint.getSize(), path, root);
        assertThatThrownBy(
                () ->
                    InclusionProofVerifier.verify(
                        Hash.EMPTY.bytes(), index - 1, checkpoint.getSize(), path, root))
            .isInstanceOf(InclusionProofVerificationException.class);
      }
    }
  }

  private static List<Hash> hashes(List<String> lines, int first) {
    return lines.stream().skip(first).takeWhile(line -> !line.isEmpty()).map(Hash::parse).toList();
  }
}
