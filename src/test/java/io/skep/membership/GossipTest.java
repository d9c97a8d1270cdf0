package io.skep.membership;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.model.NodeId;
import io.skep.testbed.FreePorts;
import io.skep.testbed.TestSettings;
import io.skep.testdata.TestPki;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gossip between the nodes of a swarm, on loopback with real certificates. */
@Tag("integration")
final class GossipTest {
  private final GossipSettings settings =
      new GossipSettings(
          Duration.ofMillis(500),
          TestSettings.of().membership().gossip().acceptablePause(),
          Duration.ofSeconds(3),
          Duration.ofHours(1));

  @TempDir private Path folder;

  private final List<Gossip> started = new ArrayList<>();
  private final Set<NodeId> removed = ConcurrentHashMap.newKeySet();
  private TestPki pki;

  @BeforeEach
  void swarm() {
    pki = new TestPki(folder, "swarm");
  }

  @AfterEach
  void stop() {
    CompletableFuture.allOf(
            started.stream()
                .map(each -> CompletableFuture.runAsync(each::kill, Thread::startVirtualThread))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  private boolean allowed(Identity peer) {
    return !removed.contains(peer.node());
  }

  private Gossip start(Credentials credentials, int port) {
    Gossip gossip =
        Gossip.start(
            new GossipAddress("127.0.0.1", port),
            "127.0.0.1",
            credentials.identity().node(),
            credentials.revocableContext(this::allowed),
            settings);
    started.add(gossip);
    return gossip;
  }

  private Gossip start(String node) {
    return start(pki.worker(node), FreePorts.next());
  }

  private static Liveness seen(Gossip by, String node) {
    return by.nodes().get(new NodeId(node));
  }

  private static void awaitSeen(Gossip by, String node, Liveness liveness) {
    await(node + " " + liveness).until(() -> seen(by, node) == liveness);
  }

  private static void awaitAll(List<Gossip> all, String... nodes) {
    for (Gossip each : all) {
      for (String node : nodes) {
        awaitSeen(each, node, Liveness.REACHABLE);
      }
    }
  }

  @Test
  void theShortestHeartbeatThatTheSettingsAllowStarts() {
    Credentials own = pki.worker("w1");
    Duration hour = Duration.ofHours(1);
    GossipSettings shortest = new GossipSettings(Duration.ofMillis(1), hour, hour, hour);
    GossipAddress address = new GossipAddress("127.0.0.1", FreePorts.next());
    started.add(
        Gossip.start(address, "127.0.0.1", new NodeId("w1"), own.context(_ -> true), shortest));
    started.getFirst().becomeSeed();
    awaitAll(started, "w1");
  }

  @Test
  void aNodeThatDiesIsUnreachableAndReachableWhenItIsBack() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    Gossip w2 = start("w2");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    w2.joinSeed(m1.address());
    awaitAll(List.of(m1, w1, w2), "m1", "w1", "w2");

    int port = w2.address().port();
    w2.kill();
    awaitSeen(m1, "w2", Liveness.UNREACHABLE);
    awaitSeen(w1, "w2", Liveness.UNREACHABLE);
    assertThat(m1.missing()).containsExactly(new NodeId("w2"));

    Gossip back = start(pki.worker("w2"), port);
    assertThat(back.address().port()).isEqualTo(port);
    back.joinSeed(m1.address());
    awaitSeen(m1, "w2", Liveness.REACHABLE);
    awaitSeen(w1, "w2", Liveness.REACHABLE);
  }

  @Test
  void aNodeThatRestartsJoinsWhileAnotherIsDead() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    Gossip w2 = start("w2");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    w2.joinSeed(m1.address());
    awaitAll(List.of(m1, w1, w2), "m1", "w1", "w2");

    int port = w2.address().port();
    w1.kill();
    w2.kill();
    awaitSeen(m1, "w1", Liveness.UNREACHABLE);
    awaitSeen(m1, "w2", Liveness.UNREACHABLE);

    Gossip back = start(pki.worker("w2"), port);
    back.joinSeed(m1.address());
    awaitAll(List.of(m1, back), "m1", "w2");
    await().untilAsserted(() -> assertThat(m1.missing()).containsExactly(new NodeId("w1")));
  }

  @Test
  void aNodeThatComesBackElsewhereIsOneNode() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    awaitAll(List.of(m1, w1), "m1", "w1");
    w1.kill();
    awaitSeen(m1, "w1", Liveness.UNREACHABLE);
    Gossip back = start("w1");
    back.joinSeed(m1.address());
    awaitSeen(m1, "w1", Liveness.REACHABLE);
    await().until(() -> back.nodes().size() == 2);
  }

  @Test
  void aNodeThatStopsIsNotUnreachableButGone() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    awaitAll(List.of(m1, w1), "m1", "w1");
    List<Map<NodeId, Liveness>> changes = new ArrayList<>();
    m1.listen(changes::add);
    w1.close();
    await().until(() -> seen(m1, "w1") == null);
    assertThat(changes).noneMatch(now -> now.containsValue(Liveness.UNREACHABLE));
    assertThat(m1.missing()).containsExactly(new NodeId("w1"));
    Gossip back = start("w1");
    back.joinSeed(m1.address());
    awaitSeen(m1, "w1", Liveness.REACHABLE);
    assertThat(m1.missing()).isEmpty();
    assertThat(back.missing()).isEmpty();
  }

  /** A node that changes its role leaves and joins the gossip within a second or two. */
  @Test
  void aNodeThatIsBackAtOnceIsOneNode() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    awaitAll(List.of(m1, w1), "m1", "w1");
    int port = w1.address().port();
    w1.kill();
    Gossip back = start(pki.worker("w1"), port);
    back.joinSeed(m1.address());
    awaitAll(List.of(m1, back), "m1", "w1");
    await().until(() -> back.nodes().size() == 2 && m1.nodes().size() == 2);
  }

  /**
   * After a restart the leader knows no other nodes. They have to find it, or there would be two
   * clusters.
   */
  @Test
  void theOthersFollowALeaderThatStartedAnew() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    Gossip w2 = start("w2");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    w2.joinSeed(m1.address());
    awaitAll(List.of(m1, w1, w2), "m1", "w1", "w2");
    int port = m1.address().port();
    m1.kill();
    awaitSeen(w1, "m1", Liveness.UNREACHABLE);
    Gossip back = start(pki.worker("m1"), port);
    back.becomeSeed();
    w1.joinSeed(back.address());
    w2.joinSeed(back.address());
    awaitAll(List.of(back, w1, w2), "m1", "w1", "w2");
  }

  @Test
  void anotherSeedOfTheSameGossipChangesNothing() {
    Gossip m1 = start("m1");
    Gossip m2 = start("m2");
    Gossip w1 = start("w1");
    m1.becomeSeed();
    m2.joinSeed(m1.address());
    w1.joinSeed(m1.address());
    awaitAll(List.of(m1, m2, w1), "m1", "m2", "w1");
    List<Map<NodeId, Liveness>> changes = new ArrayList<>();
    w1.listen(changes::add);
    m1.kill();
    m2.becomeSeed();
    w1.joinSeed(m2.address());
    awaitSeen(m2, "m1", Liveness.UNREACHABLE);
    awaitSeen(w1, "m1", Liveness.UNREACHABLE);
    assertThat(changes).allMatch(now -> now.get(new NodeId("m2")) == Liveness.REACHABLE);
    Gossip w2 = start("w2");
    w2.joinSeed(m2.address());
    awaitAll(List.of(m2, w1, w2), "m2", "w1", "w2");
  }

  @Test
  void aPortThatIsTakenCostsAWarning() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Gossip m1 = start(pki.manager("m1"), taken.getLocalPort());
      assertThat(m1.address().port()).isNotEqualTo(taken.getLocalPort());
      Gossip w1 = start("w1");
      m1.becomeSeed();
      w1.joinSeed(m1.address());
      awaitAll(List.of(m1, w1), "m1", "w1");
    }
  }

  @Test
  void aRemovedNodeIsForgottenAndDoesNotComeBack() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    m1.becomeSeed();
    w1.joinSeed(m1.address());
    awaitAll(List.of(m1, w1), "m1", "w1");
    removed.add(new NodeId("w1"));
    m1.remove(new NodeId("w1"));
    await().until(() -> seen(m1, "w1") == null);
    Gossip w2 = start("w2");
    w2.joinSeed(m1.address());
    awaitAll(List.of(m1, w2), "m1", "w2");
    assertThat(m1.nodes()).doesNotContainKey(new NodeId("w1"));
  }

  @Test
  void aNodeOfAnotherSwarmIsNotLetIn() {
    Gossip m1 = start("m1");
    Gossip w1 = start("w1");
    Gossip stranger = start(new TestPki(folder, "other").worker("x1"), 0);
    m1.becomeSeed();
    stranger.joinSeed(m1.address());
    w1.joinSeed(m1.address());
    awaitAll(List.of(m1, w1), "m1", "w1");
    assertThat(m1.nodes()).doesNotContainKey(new NodeId("x1"));
    assertThat(stranger.nodes()).isEmpty();
  }
}
