package io.skep.transport;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.ca.Credentials;
import io.skep.ca.Pem;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.X509TrustManager;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a certificate is renewed, and what happens if that fails. */
@Tag("integration")
final class CertificateRenewerTest {
  private static final RenewalSettings SETTINGS =
      new RenewalSettings(Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ofMinutes(1));

  @TempDir private Path folder;

  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  private final ManualTime time = ManualTime.get(kit.system());
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
  private final AtomicInteger fails = new AtomicInteger();
  private final AtomicInteger asked = new AtomicInteger();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @ParameterizedTest
  @CsvSource({"0, 50", "0.5, 65", "1, 80"})
  void aCertificateIsRenewedBetweenHalfAndFourFifthsOfItsLife(double random, int minutes) {
    Instant made = Instant.parse("2026-01-01T00:00:00Z");

    assertThat(
            RenewalPlan.due(
                made.minus(Duration.ofHours(1)), made.plus(Duration.ofMinutes(100)), random))
        .isEqualTo(made.plus(Duration.ofMinutes(minutes)));
  }

  @Test
  void theNodeTakesItsNewCertificateWhenItIsDue() {
    TestJoinService joinService = desk();
    Credentials credentials = joinService.pki.worker("w1");
    start(credentials, joinService);

    pass(Duration.ofMinutes(29));
    assertThat(credentials.revision()).isZero();

    pass(Duration.ofMinutes(2));
    awaitRevision(credentials, 1);
    assertThat(asked).hasValue(1);
  }

  @Test
  void aRenewalThatFailsIsTriedAgain() {
    TestJoinService joinService = desk();
    Credentials credentials = joinService.pki.worker("w1");
    fails.set(3);
    start(credentials, joinService);

    pass(Duration.ofMinutes(31));
    for (int failure = 1; failure <= 3; failure++) {
      int soFar = failure;
      await().untilAsserted(() -> assertThat(asked.get()).isGreaterThanOrEqualTo(soFar));
      passUntilAsked(failure + 1);
    }
    awaitRevision(credentials, 1);
  }

  @Test
  void aNodeThatIsPromotedBecomesAManagerAtOnce() {
    TestJoinService joinService = desk();
    Credentials credentials = joinService.pki.worker("w1");
    ActorRef<CertificateRenewer.Message> renewal = start(credentials, joinService);
    joinService.roles.put(new NodeId("w1"), NodeRole.MANAGER);

    renewal.tell(new CertificateRenewer.ApplyPolicy(joinService.policy(new NodeId("w1"), 0)));

    awaitRevision(credentials, 1);
    assertThat(credentials.identity().isManager()).isTrue();
  }

  @Test
  void aNodeFindsOutByItselfThatTheRootHasChanged() {
    TestJoinService joinService = desk();
    Credentials credentials = joinService.pki.worker("w1");
    start(credentials, joinService);
    joinService.issuer = "another";

    pass(Duration.ofSeconds(6));

    awaitRevision(credentials, 1);
  }

  @Test
  void aNodeWhoseCertificateIsAsWantedAsksForNoOther() {
    TestJoinService joinService = desk();
    Credentials credentials = joinService.pki.worker("w1");
    ActorRef<CertificateRenewer.Message> renewal = start(credentials, joinService);

    renewal.tell(new CertificateRenewer.ApplyPolicy(joinService.policy(new NodeId("w1"), 0)));
    renewal.tell(new CertificateRenewer.RenewNow());

    awaitRevision(credentials, 1);
    assertThat(asked).hasValue(1);
  }

  /**
   * A worker has no view of the swarm, but gossips with every node that has a valid certificate. So
   * managers must send it the removed nodes.
   */
  @Test
  void aNodeIsToldWhoWasRemovedAndRefusesThem() {
    TestJoinService joinService = desk();
    Credentials credentials = joinService.pki.worker("w1");
    start(credentials, joinService);
    X509Certificate[] other =
        Pem.certificates(joinService.pki.worker("w2").nodeCertificate().chain())
            .toArray(X509Certificate[]::new);
    X509TrustManager trust = credentials.trustManager(peer -> true);
    assertThatNoException().isThrownBy(() -> trust.checkClientTrusted(other, "UNKNOWN"));

    joinService.removed.add(new NodeId("w2"));
    pass(Duration.ofSeconds(6));

    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> trust.checkClientTrusted(other, "UNKNOWN"))
                    .hasMessageContaining("node w2 is not allowed here"));
  }

  private ActorRef<CertificateRenewer.Message> start(
      Credentials credentials, TestJoinService joinService) {
    return kit.spawn(
        CertificateRenewer.create(
            credentials, renewer(credentials, joinService), now::get, () -> 0.0, SETTINGS));
  }

  private RenewalClient renewer(Credentials credentials, TestJoinService joinService) {
    return new RenewalClient() {
      @Override
      public CompletionStage<RenewalResponse> renew(RenewalRequest ask) {
        asked.incrementAndGet();
        return fails.getAndDecrement() > 0
            ? CompletableFuture.failedFuture(new ControlException(503, "no leader"))
            : joinService.renew(credentials.identity().node(), ask);
      }

      @Override
      public CompletionStage<CertificatePolicy> policy(long known) {
        return CompletableFuture.completedFuture(
            joinService.policy(credentials.identity().node(), known));
      }
    };
  }

  private void pass(Duration duration) {
    now.updateAndGet(instant -> instant.plus(duration));
    time.timePasses(duration);
  }

  private void passUntilAsked(int times) {
    await()
        .until(
            () -> {
              if (asked.get() < times) {
                pass(Duration.ofSeconds(1));
              }
              return asked.get() >= times;
            });
  }

  private static void awaitRevision(Credentials credentials, long revision) {
    await().untilAsserted(() -> assertThat(credentials.revision()).isEqualTo(revision));
  }

  private TestJoinService desk() {
    return new TestJoinService(new TestPki(folder, "swarm"));
  }
}
