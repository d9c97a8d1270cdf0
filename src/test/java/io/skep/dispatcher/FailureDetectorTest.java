package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * With {@code skep.nodes.quiet}, nodes are down depending on gossip, heartbeats, and the time in
 * which this process was running.
 */
final class FailureDetectorTest {
  private static final NodeId NODE = new NodeId("n1");
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final Set<NodeId> NOBODY = Set.of();

  private final Set<NodeId> answering = new HashSet<>();
  private long now;
  private final FailureDetector failureDetector =
      new FailureDetector(
          FailureDetectorSettings.defaults().withGossipTimeout(Duration.ofMillis(2_500)), 0);

  /** Checks every 250 ms, like the dispatcher. */
  private List<FailureDetector.Transition> pass(Duration time, Set<NodeId> unreachable) {
    long end = now + time.toNanos();
    while (now < end) {
      now = Math.min(end, now + Duration.ofMillis(250).toNanos());
      List<FailureDetector.Transition> falls = look(unreachable);
      if (!falls.isEmpty()) {
        return falls;
      }
    }
    return List.of();
  }

  private List<FailureDetector.Transition> look(Set<NodeId> unreachable) {
    return failureDetector.check(
        now,
        new LifeSigns(unreachable, answering::contains, answering::contains, _ -> false),
        PERIOD);
  }

  private Duration since(long start) {
    return Duration.ofNanos(now - start);
  }

  @ParameterizedTest
  @CsvSource({
    // unreachable, silent for ms, down
    "false, 2500, false",
    "false, 14750, false",
    "false, 15000, true",
    "true, 2250, false",
    "true, 2500, true",
  })
  void gossipAndSilenceTogetherOrLongSilenceAlone(boolean unreachable, long silent, boolean down) {
    failureDetector.recordMessage(NODE, now);
    assertThat(pass(Duration.ofMillis(silent), unreachable ? Set.of(NODE) : NOBODY))
        .hasSize(down ? 1 : 0);
  }

  @Test
  void aNodeThatSpeaksIsUpWhateverGossipSays() {
    for (int second = 0; second < 60; second++) {
      failureDetector.recordMessage(NODE, now);
      assertThat(pass(Duration.ofSeconds(1), Set.of(NODE))).isEmpty();
    }
  }

  @Test
  void theReasonSaysWhatWasSeen() {
    failureDetector.recordMessage(NODE, now);
    assertThat(pass(Duration.ofSeconds(5), Set.of(NODE)))
        .containsExactly(
            new FailureDetector.Transition(
                NODE, FailureDetector.Stage.DOWN, "unreachable by gossip and silent for 2.5 s"));
    failureDetector.recordMessage(NODE, now);
    assertThat(pass(Duration.ofSeconds(20), NOBODY))
        .containsExactly(
            new FailureDetector.Transition(
                NODE, FailureDetector.Stage.DOWN, "heartbeat failure: silent for 15.0 s"));
  }

  @Test
  void aNodeFallsOnceAndAgainOnlyAfterItSpoke() {
    failureDetector.recordMessage(NODE, now);
    assertThat(pass(Duration.ofSeconds(5), Set.of(NODE))).hasSize(1);
    assertThat(pass(Duration.ofMinutes(5), Set.of(NODE))).isEmpty();
    failureDetector.recordMessage(NODE, now);
    assertThat(pass(Duration.ofSeconds(5), Set.of(NODE))).hasSize(1);
  }

  @Test
  void aNewLeaderGivesNodesTimeToRegister() {
    failureDetector.expect(NODE, now);
    assertThat(pass(Duration.ofMillis(2_750), Set.of(NODE))).isEmpty();
    assertThat(pass(Duration.ofMillis(250), Set.of(NODE))).hasSize(1);
  }

  @Test
  void aNodeThatWasDownBeforeIsNotWatched() {
    assertThat(pass(Duration.ofMinutes(1), Set.of(NODE))).isEmpty();
  }

  @Test
  void aNodeThatIsForgottenDoesNotFall() {
    failureDetector.recordMessage(NODE, now);
    failureDetector.forget(NODE);
    assertThat(pass(Duration.ofMinutes(1), Set.of(NODE))).isEmpty();
  }

  /** A leader that was paused for a minute has missed heartbeats that were sent. */
  @Test
  void aLeaderThatStoodStillBlamesNobody() {
    failureDetector.recordMessage(NODE, now);
    pass(Duration.ofSeconds(1), NOBODY);
    now += Duration.ofMinutes(1).toNanos();
    assertThat(look(Set.of(NODE))).isEmpty();
    assertThat(pass(Duration.ofMillis(1_250), Set.of(NODE))).isEmpty();
    assertThat(pass(Duration.ofMillis(500), Set.of(NODE))).hasSize(1);
  }

  @Test
  void aNodeThatComesAndGoesMustStayLongerEachTime() {
    long[] waits = new long[7];
    for (int fall = 0; fall < waits.length; fall++) {
      failureDetector.recordMessage(NODE, now);
      assertThat(pass(Duration.ofSeconds(3), Set.of(NODE))).hasSize(1);
      long back = now;
      failureDetector.recordMessage(NODE, now);
      while (!failureDetector.remainingHold(NODE, now).isZero()) {
        now += Duration.ofMillis(250).toNanos();
        look(NOBODY);
        failureDetector.recordMessage(NODE, now);
      }
      failureDetector.endHold(NODE);
      waits[fall] = since(back).toSeconds();
    }
    assertThat(waits).startsWith(0, 10, 20, 40, 80, 160);
    assertThat(waits[6]).isLessThanOrEqualTo(300);
  }

  @Test
  void aNodeThatFallsWhileItProvesItselfBeginsAnew() {
    for (int fall = 0; fall < 2; fall++) {
      failureDetector.recordMessage(NODE, now);
      pass(Duration.ofSeconds(3), Set.of(NODE));
    }
    failureDetector.recordMessage(NODE, now);
    assertThat(failureDetector.remainingHold(NODE, now)).isEqualTo(Duration.ofSeconds(10));
    assertThat(pass(Duration.ofSeconds(3), Set.of(NODE))).hasSize(1);
    failureDetector.recordMessage(NODE, now);
    assertThat(failureDetector.remainingHold(NODE, now)).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void oldFallsAreForgiven() {
    for (int fall = 0; fall < 3; fall++) {
      failureDetector.recordMessage(NODE, now);
      pass(Duration.ofSeconds(3), Set.of(NODE));
    }
    pass(Duration.ofMinutes(11), NOBODY);
    failureDetector.recordMessage(NODE, now);
    assertThat(failureDetector.remainingHold(NODE, now)).isZero();
  }

  /** The daemon has crashed or was killed, but its host is up, so its containers keep running. */
  @Test
  void aNodeWhoseHostAnswersIsAwayAndDownOnlyAfterTheGrace() {
    answering.add(NODE);
    failureDetector.recordMessage(NODE, now);
    assertThat(pass(Duration.ofSeconds(3), Set.of(NODE)))
        .containsExactly(
            new FailureDetector.Transition(
                NODE, FailureDetector.Stage.AWAY, "its daemon does not answer, its host does"));
    long gone = now;
    assertThat(pass(Duration.ofMinutes(2), Set.of(NODE)))
        .extracting(FailureDetector.Transition::stage)
        .containsExactly(FailureDetector.Stage.DOWN);
    assertThat(since(gone)).isEqualTo(Duration.ofSeconds(60));
  }

  @Test
  void aDaemonThatIsBackInTimeHasNotFallen() {
    answering.add(NODE);
    for (int restart = 0; restart < 20; restart++) {
      failureDetector.recordMessage(NODE, now);
      failureDetector.recordStopping(NODE, now);
      assertThat(pass(Duration.ofSeconds(50), Set.of(NODE))).isEmpty();
    }
    failureDetector.recordMessage(NODE, now);
    assertThat(failureDetector.remainingHold(NODE, now)).isZero();
    assertThat(failureDetector.recentFailureCount(NODE, now)).isZero();
  }

  /** An orderly reboot: the daemon reports that it stops, then the host goes down. */
  @Test
  void aHostThatGoesAfterItsDaemonIsDownAtOnce() {
    failureDetector.recordMessage(NODE, now);
    failureDetector.recordStopping(NODE, now);
    answering.add(NODE);
    assertThat(pass(Duration.ofSeconds(5), Set.of(NODE))).isEmpty();
    answering.clear();
    long dead = now;
    assertThat(pass(Duration.ofSeconds(30), Set.of(NODE))).hasSize(1);
    assertThat(since(dead)).isLessThan(Duration.ofSeconds(3));
  }

  /** If a firewall drops the probes, the daemon's own message must be sufficient. */
  @Test
  void aDaemonThatSaidSoMayBeAwayThoughItsHostIsNeverSeen() {
    failureDetector.recordMessage(NODE, now);
    failureDetector.recordStopping(NODE, now);
    assertThat(pass(Duration.ofSeconds(59), Set.of(NODE))).isEmpty();
    assertThat(pass(Duration.ofSeconds(2), Set.of(NODE))).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "100, false, 15000",
    "100, true, 2500",
    "101, true, 3500",
    "400, false, 15000",
    "1000, true, 17500",
    "1000, false, 52500",
    "10000, false, 108500"
  })
  void nodesOfLargeSwarmsMayBeSilentForLonger(int nodes, boolean unreachable, long millis) {
    failureDetector.setHeartbeatPace(Frame.Pace.forNodeCount(nodes));
    failureDetector.recordMessage(NODE, now);

    assertThat(pass(Duration.ofMinutes(5), unreachable ? Set.of(NODE) : NOBODY)).hasSize(1);
    assertThat(since(0)).hasMillis(millis);
  }

  @Test
  void aNewLeaderWaitsAsLongAsOtherNodesStillArrive() {
    List<NodeId> others = IntStream.range(0, 6).mapToObj(i -> new NodeId("other" + i)).toList();
    others.forEach(other -> failureDetector.expectInherited(other, now));
    failureDetector.expectInherited(NODE, now);

    for (NodeId other : others) {
      assertThat(pass(Duration.ofSeconds(10), NOBODY)).isEmpty();
      failureDetector.recordMessage(other, now);
      failureDetector.forget(other);
    }

    assertThat(pass(Duration.ofMinutes(1), NOBODY)).hasSize(1);
    assertThat(since(0)).hasSeconds(75);
  }

  @Test
  void ofManySilentNodesOnlyThoseAboutToFailAreProbed() {
    failureDetector.recordMessage(NODE, now);
    pass(Duration.ofSeconds(5), NOBODY);
    IntStream.range(0, 200)
        .forEach(i -> failureDetector.recordMessage(new NodeId("other" + i), now));
    pass(Duration.ofSeconds(9), NOBODY);

    assertThat(failureDetector.nodesToProbe(now)).containsExactly(NODE);
  }
}
