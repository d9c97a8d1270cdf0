package io.skep.ca.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.ca.CertificateAuthority;
import io.skep.ca.Credentials;
import io.skep.ca.ExternalCaClients;
import io.skep.ca.JoinTrust;
import io.skep.ca.RootCa;
import io.skep.ca.SecretCipher;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.cluster.ClusterEvent.RootKept;
import io.skep.entity.cluster.ClusterEvent.RootRotationFinished;
import io.skep.entity.cluster.ClusterEvent.RootRotationStarted;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.cluster.RootChange;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.swarm.CaConfig;
import io.skep.model.spec.swarm.ExternalCa;
import io.skep.testdata.CfsslServer;
import io.skep.testdata.Specs;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotation of the root CA, with its key in the swarm or only in an external CA. */
final class RootRotationRequestTest {
  private static final String NONE =
      "there must be at least one valid, reachable external CA corresponding to the %s CA"
          + " certificate";
  @TempDir private Path folder;

  private final Instant now = Instant.now();
  private final SecureRandom random = new SecureRandom();
  private final SecretCipher secretCipher = SecretCipher.of(new byte[32]);
  private final RootCa next = RootCa.create(now, random);
  private TestPki pki;
  private String root;
  private Cluster cluster;
  private Credentials manager;

  @BeforeEach
  void swarm() {
    pki = new TestPki(folder, "swarm");
    root = pki.root().certificate();
    manager = pki.manager("m1");
    cluster =
        after(
            null,
            new SwarmInitialized(
                new ClusterId("swarm"),
                Specs.swarm("swarm"),
                pki.root().tlsInfo(),
                secretCipher.encrypt(pki.root().key()),
                secretCipher.encrypt("w"),
                secretCipher.encrypt("m"),
                null,
                24,
                4789));
  }

  private Cluster after(@Nullable Cluster state, ClusterEvent event) {
    Meta meta = new Meta(now, Principal.user("root", 0), Cause.command("c", "a test"));
    return new ClusterDecider().apply(state, event, meta);
  }

  private Optional<RootChange> wanted(CaConfig asked) {
    return RootRotationRequest.requestedChange(
        asked,
        cluster,
        new RootRotationRequest.Context(
            secretCipher::encrypt, secretCipher::decrypt, ExternalCaClients.of(manager), random),
        now);
  }

  private static CaConfig asking(
      @Nullable String certificate, @Nullable String key, ExternalCa... external) {
    return new CaConfig(0, List.of(external), certificate, key, 0);
  }

  private static ExternalCa signer(CfsslServer server, String certificate) {
    return new ExternalCa("cfssl", server.url(), null, certificate);
  }

  @Test
  void nothingAskedChangesNothing() {
    assertThat(wanted(asking(null, null))).isEmpty();
  }

  @Test
  void aRootWithoutAKeyNeedsAnExternalCaThatAnswers() {
    assertThatThrownBy(() -> wanted(asking(next.certificate(), null)))
        .hasMessageContaining(NONE.formatted("desired"));
    try (CfsslServer other = CfsslServer.start(RootCa.create(now, random), root)) {
      assertThatThrownBy(
              () -> wanted(asking(next.certificate(), null, signer(other, next.certificate()))))
          .hasMessageContaining(NONE.formatted("desired"));
    }
  }

  @Test
  void theSwarmGoesOverToARootWhoseKeyIsOutsideAndBack() {
    try (CfsslServer server = CfsslServer.start(next, root + next.certificate())) {
      RootChange.Rotate out =
          goOver(asking(next.certificate(), null, signer(server, next.certificate())));
      assertThat(out.rotation().caKey()).isNull();
      cluster = after(cluster, new RootRotationStarted(out.rotation()));
      assertThatThrownBy(() -> wanted(asking(null, null)))
          .hasMessageContaining(NONE.formatted("next"));
      cluster = after(cluster, new RootRotationFinished());
      assertThat(cluster.caKey()).isNull();
      manager =
          pki.credentials(
              TestPki.certified(
                  CertificateAuthority.of(next.certificate(), next.key()),
                  next.certificate(),
                  pki.identity("m1", NodeRole.MANAGER),
                  now));

      assertThatThrownBy(() -> wanted(asking(null, null)))
          .hasMessageContaining(NONE.formatted("current"));
      RootCa third = RootCa.create(now, random);
      RootChange.Rotate back = goOver(asking(third.certificate(), third.key(), signer(server, "")));
      JoinTrust.requireValid(
          TestPki.certified(
                  CertificateAuthority.of(
                      third.certificate(), third.key(), back.rotation().crossSigned()),
                  next.certificate(),
                  pki.identity("w1", NodeRole.WORKER),
                  now)
              .chain(),
          next.certificate());
    }
  }

  private RootChange.Rotate goOver(CaConfig asked) {
    return (RootChange.Rotate) wanted(asked).orElseThrow();
  }

  @Test
  void theKeyOfTheRootIsTakenOutAndBroughtBackWithoutARotation() {
    try (CfsslServer server = CfsslServer.start(pki.root(), root)) {
      assertThat(wanted(asking(root, null, signer(server, ""))))
          .contains(new RootChange.Keep(null));
    }
    cluster = after(cluster, new RootKept(null));

    RootChange.Keep back = (RootChange.Keep) wanted(asking(root, pki.root().key())).orElseThrow();

    assertThat(secretCipher.decrypt(Objects.requireNonNull(back.caKey())))
        .isEqualTo(pki.root().key());
  }

  @Test
  void oneExternalCaIsNotFollowedByAnother() {
    try (CfsslServer now = CfsslServer.start(pki.root(), root);
        CfsslServer then = CfsslServer.start(next, root)) {
      cluster = after(cluster, new RootKept(null));

      assertThatThrownBy(
              () ->
                  wanted(
                      asking(
                          next.certificate(),
                          null,
                          signer(now, root),
                          signer(then, next.certificate()))))
          .hasMessageContaining(
              "rotating from one external CA to a different external CA is not supported");
    }
  }
}
