package io.skep.membership.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.ca.Identity;
import io.skep.ca.IdentityProof;
import io.skep.ca.NodeCertificate;
import io.skep.ca.RootCa;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.World;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An expired certificate says who a node was, and only a join token lets it back in. */
final class ReadmissionTest {
  private static final NodeId ID = new NodeId("n1");
  private final TestPki pki;
  private final TestPki other;
  private final NodeCertificate expired;

  ReadmissionTest(@TempDir Path folder) {
    pki = new TestPki(folder, "c1");
    other = new TestPki(folder, "c1");
    expired = pki.certified(pki.identity("n1", NodeRole.WORKER), Instant.EPOCH);
  }

  private Identity verify(IdentityProof proof) {
    return proof.verify("request", pki.root().certificate());
  }

  private static Node node(NodeState state) {
    NodeSpec spec = new NodeSpec(null, Map.of(), "worker", "active");
    JoinNode join = new JoinNode(spec, null, new NodeStatus(state, null, "10.0.0.2"), null);
    return new World().node("n1", join).view().node(ID).orElseThrow().value();
  }

  @Test
  void aProofNamesItsNodeWhateverTheDates() {
    assertThat(verify(IdentityProof.of(expired, "request")).node()).isEqualTo(ID);
  }

  @Test
  void aProofNeedsTheKeyOfTheCertificateAndHoldsForOneRequest() {
    String key = pki.worker("n2").nodeCertificate().key();
    NodeCertificate borrowed = new NodeCertificate(key, expired.chain(), expired.trust());
    for (IdentityProof proof :
        List.of(
            IdentityProof.of(borrowed, "request"),
            IdentityProof.of(expired, "another request"),
            new IdentityProof(expired.chain(), "not Base64"))) {
      assertThatThrownBy(() -> verify(proof)).hasMessageContaining("not signed with the key");
    }
  }

  @Test
  void anotherRootCountsOnlyIfTheSwarmsRootHasSignedIt() {
    NodeCertificate foreign = other.worker("n1").nodeCertificate();
    String signature = IdentityProof.of(foreign, "request").signature();
    String crossSigned =
        RootCa.crossSign(
            other.root().certificate(),
            pki.root().certificate(),
            pki.root().key(),
            new SecureRandom());
    assertThat(verify(new IdentityProof(foreign.chain() + crossSigned, signature)).node())
        .isEqualTo(ID);
    for (String rest : List.of("", foreign.trust(), expired.chain())) {
      assertThatThrownBy(() -> verify(new IdentityProof(foreign.chain() + rest, signature)))
          .hasMessageContaining("unknown authority");
    }
  }

  @Test
  void onlyANodeThatIsAwayComesBackAndAManagerNeedsTheManagersToken() {
    Node down = node(NodeState.DOWN);
    Readmission.requireMayRejoin(ID, down, NodeRole.WORKER, NodeRole.WORKER);
    Readmission.requireMayRejoin(ID, down, NodeRole.MANAGER, NodeRole.MANAGER);
    assertThatThrownBy(
            () -> Readmission.requireMayRejoin(ID, down, NodeRole.MANAGER, NodeRole.WORKER))
        .hasMessageContaining("join-token manager");
    assertThatThrownBy(
            () -> Readmission.requireMayRejoin(ID, null, NodeRole.WORKER, NodeRole.MANAGER))
        .hasMessageContaining("was removed");
    assertThatThrownBy(
            () ->
                Readmission.requireMayRejoin(
                    ID, node(NodeState.READY), NodeRole.WORKER, NodeRole.WORKER))
        .hasMessageContaining("is connected");
  }
}
