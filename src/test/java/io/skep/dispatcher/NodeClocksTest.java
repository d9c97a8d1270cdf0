package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Wrong clocks are detected by heartbeats, which may arrive late but never early. */
final class NodeClocksTest {
  private static final NodeId LEADER = new NodeId("m1");
  private static final NodeId M2 = new NodeId("m2");
  private static final NodeId M3 = new NodeId("m3");

  private final NodeClocks clocks = new NodeClocks();
  private Instant now = Instant.EPOCH;

  /**
   * Simulates a heartbeat.
   *
   * @param ahead how far the node's clock is ahead
   * @param late the delay on the way
   */
  private void heartbeat(NodeId node, Duration ahead, Duration late) {
    now = now.plusSeconds(1);
    clocks.addSample(node, now.plus(ahead).minus(late), now);
  }

  private void beats(int count, NodeId node, Duration ahead) {
    for (int i = 0; i < count; i++) {
      heartbeat(node, ahead, Duration.ofMillis(1));
    }
  }

  @Test
  void theOneThatDiffersFromMostIsNamed() {
    beats(3, LEADER, Duration.ZERO);
    beats(3, M2, Duration.ofSeconds(12));
    beats(3, M3, Duration.ofMillis(-800));

    assertThat(clocks.skewedClocks().keySet()).containsExactly(M2);
    assertThat(clocks.skewedClocks().get(M2))
        .isBetween(Duration.ofSeconds(11), Duration.ofSeconds(13));
  }

  @Test
  void theLeadersOwnClockMayBeTheWrongOne() {
    beats(3, LEADER, Duration.ZERO);
    beats(3, M2, Duration.ofSeconds(60));
    beats(3, M3, Duration.ofSeconds(60));

    assertThat(clocks.skewedClocks()).containsExactly(Map.entry(LEADER, Duration.ofSeconds(-60)));
  }

  @Test
  void ofTwoClocksTheLeadersIsTakenForRight() {
    beats(3, LEADER, Duration.ZERO);
    beats(3, M2, Duration.ofSeconds(-30));

    assertThat(clocks.skewedClocks().keySet()).containsExactly(M2);
  }

  /** An overloaded host sends its heartbeats late, although its clock is right. */
  @Test
  void heartbeatsThatComeLateMakeNoClockWrong() {
    beats(8, LEADER, Duration.ZERO);
    for (int i = 0; i < 50; i++) {
      heartbeat(M2, Duration.ZERO, i % 5 == 0 ? Duration.ofMillis(2) : Duration.ofSeconds(9));
    }

    assertThat(clocks.skewedClocks()).isEmpty();
  }

  @Test
  void aClockThatWasSetRightIsNotNamedForLong() {
    beats(8, LEADER, Duration.ZERO);
    beats(20, M2, Duration.ofHours(1));
    assertThat(clocks.skewedClocks().keySet()).containsExactly(M2);

    beats(16, M2, Duration.ZERO);
    assertThat(clocks.skewedClocks()).isEmpty();
  }

  @Test
  void whoHasGoneOrWasHardlyHeardIsNotJudged() {
    beats(2, M2, Duration.ofHours(1));
    beats(9, M3, Duration.ofHours(1));
    clocks.forget(M3);

    assertThat(clocks.offsets()).isEmpty();
    assertThat(clocks.skewedClocks()).isEmpty();
  }

  /** After a failover among thousands of workers, all first heartbeats of a session were late. */
  @Test
  void aQueueThatDrainsMakesNoClockWrong() {
    beats(8, LEADER, Duration.ZERO);
    for (int late = 12; late >= 0; late--) {
      heartbeat(M2, Duration.ZERO, Duration.ofSeconds(late));
      assertThat(clocks.skewedClocks()).isEmpty();
    }
  }
}
