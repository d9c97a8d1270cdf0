package io.skep.transport;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.testbed.Wait;
import io.skep.testdata.TestPki;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How a machine joins over real sockets, and how it is refused. */
@Tag("integration")
final class JoinClientTest {
  private static final String NO_SUCH_ROOT =
      "SWMTKN-1-00000000000000000000000000000000000000000000000000-6kkg67uw74n01q83zmu82zznx";

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(NodeRole.class)
  void theTokenDecidesTheRole(NodeRole role) {
    TestJoinService joinService = desk();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      String token = role == NodeRole.MANAGER ? joinService.managerToken : joinService.workerToken;

      JoinedNode joinedNode = await(join(port, token).result());

      Credentials credentials = joinService.pki.credentials(joinedNode.certificate());
      assertThat(credentials.identity()).isEqualTo(joinService.pki.identity("n1", role));
      assertThat(joinedNode.response().role()).isEqualTo(role.toString());
      assertThat(await(port.client(credentials).get(port.address(), "/member", String.class)))
          .isEqualTo("n1 " + role);
    }
  }

  @Test
  void anotherRootThanTheTokensIsToldNothing() {
    TestJoinService joinService = desk();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      assertRefused(
          join(port, NO_SUCH_ROOT),
          500,
          "remote CA does not match fingerprint. Expected: " + "0".repeat(64));
      assertThat(joinService.asked).hasValue(0);
    }
  }

  @Test
  void aManagerNotCertifiedByTheTokensRootIsToldNothing() {
    TestJoinService joinService = desk();
    TestPki impostor = new TestPki(folder, "swarm");
    try (ControlPort port = port(joinService, impostor.manager("m1"))) {
      assertRefused(
          join(port, joinService.workerToken),
          500,
          "x509: certificate signed by unknown authority");
      assertThat(joinService.asked).hasValue(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "garbage, 500, invalid join token",
    "SWMTKN-1-bad, 500, invalid join token",
    "'', 400, A valid join token is necessary to join this cluster",
  })
  void aTokenOfAnotherFormIsRefusedHere(String token, int status, String words) {
    TestJoinService joinService = desk();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      assertRefused(join(port, token), status, words);
    }
  }

  @Test
  void aWrongSecretIsRefusedBySwarmsWords() {
    TestJoinService joinService = desk();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      String wrong =
          joinService.workerToken.substring(0, joinService.workerToken.length() - 25)
              + "0".repeat(25);

      assertRefused(
          join(port, wrong),
          400,
          "rpc error: code = InvalidArgument desc = A valid join token is necessary to join this"
              + " cluster");
    }
  }

  @Test
  void anUnreachableManagerIsPassedOverForTheNext() {
    TestJoinService joinService = desk();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      JoinClient joinClient = new JoinClient(port.system(), ControlPort.SETTINGS);
      String here = "127.0.0.1:" + port.address().getPort();

      JoinClient.Attempt<JoinedNode> attempt =
          joinClient.start(applicant(joinService.workerToken), List.of("127.0.0.1:1", here));

      assertThat(await(attempt.result()).response().node()).isEqualTo("n1");
    }
  }

  @Test
  void aSwarmWithoutALeaderIsAskedUntilItHasOne() {
    TestJoinService joinService = desk();
    joinService.lead = new LeaderInfo.Unknown();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      JoinClient.Attempt<JoinedNode> attempt = join(port, joinService.workerToken);
      joinService.lead = new LeaderInfo.ThisNode();

      assertThat(await(attempt.result()).response().node()).isEqualTo("n1");
    }
  }

  @Test
  void anAttemptThatGoesOnTellsWhatIsInItsWay() {
    TestJoinService joinService = desk();
    joinService.lead = new LeaderInfo.Unknown();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      JoinClient.Attempt<JoinedNode> attempt = join(port, joinService.workerToken);

      String obstacle = Wait.await().until(attempt::lastFailure, Optional::isPresent).get();
      attempt.cancel();
      assertThat(obstacle).matches(".+ port \\d+ failed: .*leader.*");
    }
  }

  @Test
  void anAttemptThatIsGivenUpEnds() {
    TestJoinService joinService = desk();
    joinService.lead = new LeaderInfo.Unknown();
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      JoinClient.Attempt<JoinedNode> attempt = join(port, joinService.workerToken);
      attempt.cancel();

      assertThatThrownBy(() -> await(attempt.result())).isNotNull();
    }
  }

  @Test
  void aFollowerPassesOnToTheLeader() {
    TestJoinService joinService = desk();
    TestJoinService following = new TestJoinService(joinService.pki);
    try (ControlPort leader = port(joinService, joinService.pki.manager("m1"));
        ControlPort follower = port(following, joinService.pki.manager("m2"))) {
      following.lead = new LeaderInfo.OtherNode(leader.address());

      JoinedNode joinedNode = await(join(follower, joinService.managerToken).result());

      assertThat(joinedNode.response().role()).isEqualTo("manager");
      assertThat(following.asked).hasValue(0);
      assertThat(joinService.from).containsExactly("127.0.0.1");
      assertRefused(join(follower, following.workerToken), 400, "A valid join token is necessary");
    }
  }

  /** If followers forwarded renewals, any manager could get a certificate for any node. */
  @Test
  void aNodeIsCertifiedByTheLeaderItselfAndNobodyRenewsForAnother() {
    TestJoinService joinService = desk();
    TestJoinService following = new TestJoinService(joinService.pki);
    joinService.roles.put(new NodeId("w1"), NodeRole.MANAGER);
    try (ControlPort leader = port(joinService, joinService.pki.manager("m1"));
        ControlPort follower = port(following, joinService.pki.manager("m2"))) {
      following.lead = new LeaderInfo.OtherNode(leader.address());
      RenewalRequest ask =
          new RenewalRequest(CertificateRequest.create(new SecureRandom()).request());
      ControlClient client = follower.client(joinService.pki.worker("w1"));

      RenewalResponse grant =
          await(
              new ManagerRenewalClient(client, () -> List.of(follower.address(), leader.address()))
                  .renew(ask));

      assertThat(grant.role()).isEqualTo("manager");
      assertThat(following.asked).hasValue(0);
      assertThatThrownBy(
              () ->
                  await(
                      leader
                          .client(joinService.pki.manager("m2"))
                          .post(
                              leader.address(),
                              "/control/v1/renew/m1",
                              ask,
                              RenewalResponse.class)))
          .hasMessageContaining("page not found");
    }
  }

  @Test
  void clocksThatDifferAreNamed() {
    TestJoinService joinService = desk();
    CertificateAuthority certificateAuthority = joinService.pki.authority();
    Identity identity = joinService.pki.identity("m1", NodeRole.MANAGER);
    Credentials early =
        joinService.pki.credentials(
            TestPki.certified(
                certificateAuthority,
                joinService.rootCertificate(),
                identity,
                Instant.now().plus(Duration.ofDays(1))));
    try (ControlPort port = port(joinService, early)) {
      assertRefused(
          join(port, joinService.workerToken),
          500,
          "x509: certificate has expired or is not yet valid: current time");
      assertThat(joinService.asked).hasValue(0);
    }
    joinService.skew = Duration.ofDays(-1);
    try (ControlPort port = port(joinService, joinService.pki.manager("m1"))) {
      assertRefused(join(port, joinService.workerToken), 500, "is after");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1:2478, 10.0.0.1, 2478",
    "10.0.0.1, 10.0.0.1, 2377",
    "[fd00::1]:99, fd00::1, 99",
    "[fd06:0:0:0:0:0:0:1%eth0]:2377, fd06:0:0:0:0:0:0:1, 2377",
    "[fe80::1%eth0]:2377, fe80::1%eth0, 2377",
    "0.0.0.0:2477, 127.0.0.1, 2477",
    "[::]:2477, ::1, 2477",
    "manager.example, manager.example, 2377",
  })
  void anAddressMayLeaveOutThePort(String text, String host, int port) {
    assertThat(ControlClient.address(text).getHostString()).isEqualTo(host);
    assertThat(ControlClient.address(text).getPort()).isEqualTo(port);
  }

  private TestJoinService desk() {
    return new TestJoinService(new TestPki(folder, "swarm"));
  }

  private static ControlPort port(TestJoinService joinService, Credentials credentials) {
    return new ControlPort(credentials, peer -> true, joinService);
  }

  private static JoinClient.Attempt<JoinedNode> join(ControlPort port, String token) {
    return new JoinClient(port.system(), ControlPort.SETTINGS)
        .start(applicant(token), List.of("127.0.0.1:" + port.address().getPort()));
  }

  private static JoinClient.JoinData applicant(String token) {
    return new JoinClient.JoinData(token, "active", "127.0.0.1", "127.0.0.1:2377", null);
  }

  private static void assertRefused(
      JoinClient.Attempt<JoinedNode> attempt, int status, String words) {
    assertThatThrownBy(() -> await(attempt.result()))
        .cause()
        .isInstanceOfSatisfying(
            ControlException.class, e -> assertThat(e.status()).isEqualTo(status))
        .hasMessageContaining(words);
  }
}
