package io.skep.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.eventtree.SignedTree;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.ProofVerifier;
import io.skep.audit.proof.SignedNote;
import io.skep.testbed.Wait;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each manager builds its own tree, and all of them must have the same. */
@Tag("integration")
final class ManagersTreeTest {
  @TempDir private Path folder;

  private static SignedTree tree(SwarmMember manager) throws InterruptedException {
    return manager.manager().merkleTree().awaitSigned(Wait.TIMEOUT);
  }

  private static Checkpoint checkpoint(SignedTree tree) {
    return Checkpoint.of(SignedNote.parse(tree.checkpoint()));
  }

  /** Asserts what a witness checks: that the tree has grown out of this checkpoint. */
  private static void assertContinues(Checkpoint before, SignedTree tree) {
    Checkpoint now = checkpoint(tree);
    List<Hash> proof =
        tree.witnessRequest(before.size())
            .lines()
            .skip(1)
            .takeWhile(line -> !line.isEmpty())
            .map(Hash::parse)
            .toList();
    assertThat(now.size()).isGreaterThanOrEqualTo(before.size());
    assertThat(now.origin()).isEqualTo(before.origin());
    assertThat(ProofVerifier.connects(before.size(), before.root(), now.size(), now.root(), proof))
        .as("from %s to %s", before, now)
        .isTrue();
  }

  @Test
  void managersThatJoinOrRestartHaveTheTreeOfTheOthers() throws Exception {
    try (SwarmMember first = SwarmMember.founder(folder.resolve("first"))) {
      Checkpoint alone = checkpoint(tree(first));
      try (SwarmMember second = first.joinedBy(folder.resolve("second"), "Manager")) {
        second.catchUp();
        assertContinues(alone, tree(second));
        assertContinues(checkpoint(tree(first)), caughtUp(second));
        assertContinues(checkpoint(tree(second)), caughtUp(first));
        assertThat(second.manager().merkleTree().verifierKey())
            .isNotEqualTo(first.manager().merkleTree().verifierKey());

        Checkpoint before = checkpoint(tree(second));
        second.restart();
        assertContinues(before, caughtUp(second));
        assertContinues(checkpoint(tree(second)), caughtUp(first));
      }
    }
  }

  private static SignedTree caughtUp(SwarmMember manager) throws InterruptedException {
    manager.catchUp();
    return tree(manager);
  }
}
