package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.proof.SignerKey;
import io.skep.ca.Credentials;
import io.skep.ca.NodeCertificate;
import io.skep.ca.UnlockKey;
import io.skep.model.Sealed;
import io.skep.model.spec.node.NodeRole;
import io.skep.testdata.TestPki;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The certificate is also available as {@code swarm/certificates/swarm-node.crt}, as in Docker's
 * data folder, since monitoring scripts read its expiry there.
 */
final class NodeKeysTest {
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir private Path data;
  private Path swarm;
  private TestPki pki;

  @BeforeEach
  void join() {
    swarm = data.resolve("swarm");
    pki = new TestPki(data, "c1");
    NodeKeys nodeKeys = NodeKeys.createEmpty(swarm);
    nodeKeys.createManagerKeys(RANDOM);
    Credentials.create(nodeKeys.keyStore(), certified(NodeRole.WORKER));
  }

  @Test
  void theCertificateIsShownFromTheJoinOnThroughEachRenewalAndRole() throws IOException {
    Credentials credentials = NodeKeys.open(swarm).credentials();
    assertThatItShows(credentials.nodeCertificate());

    NodeCertificate manager = certified(NodeRole.MANAGER);
    credentials.replace(manager);
    assertThatItShows(manager);

    String roots = manager.trust() + new TestPki(data, "next").root().certificate();
    credentials.replaceRoots(roots);
    assertThatItShows(new NodeCertificate(manager.key(), manager.chain(), roots));
  }

  @Test
  void theKeyForCheckpointsStaysAndIsLockedToo() throws IOException {
    NodeKeys nodeKeys = NodeKeys.open(swarm);
    SignerKey signer = nodeKeys.signer("skep/c1");
    assertThat(NodeKeys.open(swarm).signer("skep/c1").toText()).isEqualTo(signer.toText());

    UnlockKey key = UnlockKey.create(RANDOM);
    nodeKeys.lock(nodeKeys.secretCipher().encrypt(key.text()));
    assertThat(Files.readString(NodeKeys.keysDir(swarm).resolve("chest.json")))
        .doesNotContain("signer");
    assertThat(NodeKeys.unlock(swarm, key).signer("skep/c1").toText()).isEqualTo(signer.toText());
  }

  @Test
  void theCertificateOfALockedManagerIsShownToo() throws IOException {
    NodeKeys nodeKeys = NodeKeys.open(swarm);
    UnlockKey key = UnlockKey.create(RANDOM);
    Sealed sealed = nodeKeys.secretCipher().encrypt(key.text());
    nodeKeys.lock(sealed);
    Credentials credentials = nodeKeys.credentials();
    credentials.replace(certified(NodeRole.MANAGER));
    assertThat(NodeKeys.isLocked(swarm)).isTrue();
    assertThatItShows(credentials.nodeCertificate());

    Files.delete(node());
    assertThatItShows(NodeKeys.unlock(swarm, key).credentials().nodeCertificate());
  }

  private NodeCertificate certified(NodeRole role) {
    return pki.certified(pki.identity("n1", role), Instant.now());
  }

  private Path node() {
    return swarm.resolve("certificates/swarm-node.crt");
  }

  private void assertThatItShows(NodeCertificate nodeCertificate) throws IOException {
    assertThat(node()).hasContent(nodeCertificate.chain());
    assertThat(node().resolveSibling("swarm-root-ca.crt")).hasContent(nodeCertificate.trust());
    try (Stream<Path> all = Files.list(node().getParent())) {
      List<String> names = all.map(each -> each.getFileName().toString()).sorted().toList();
      assertThat(names).as("no key").containsExactly("swarm-node.crt", "swarm-root-ca.crt");
    }
  }
}
