package io.skep.agent.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.LogPosition;
import org.junit.jupiter.api.Test;

/** A leader that lacks events which a node has acted on is not obeyed, whatever its term. */
final class AcceptedLogPositionTest {
  private static final AcceptedLogPosition SEEN =
      AcceptedLogPosition.NONE.advance(5, new LogPosition("b1", 40, 100), true);

  @Test
  void aLeaderWithAllEventsIsObeyed() {
    assertThat(SEEN.advance(5, new LogPosition("b1", 40, 100), true).leaderLostEvents()).isFalse();
    assertThat(SEEN.advance(5, new LogPosition("b1", 120, 120), true).leaderLostEvents()).isFalse();
    assertThat(SEEN.advance(6, new LogPosition("b1", 101, 101), true).leaderLostEvents()).isFalse();
    assertThat(SEEN.advance(6, null, true).leaderLostEvents()).isFalse();
  }

  @Test
  void anOrderThatIsOnlyLateChangesNothing() {
    assertThat(SEEN.advance(5, new LogPosition("b1", 40, 90), false)).isEqualTo(SEEN);
  }

  @Test
  void aManagerThatWasPutBackIsFoundOutAlthoughItsLogHasGrown() {
    assertThat(SEEN.advance(5, new LogPosition("b1", 40, 90), true).leaderLostEvents()).isTrue();
    assertThat(SEEN.advance(5, new LogPosition("b1", 60, 200), true).leaderLostEvents()).isTrue();
    assertThat(SEEN.advance(6, new LogPosition("b1", 60, 200), true).leaderLostEvents()).isTrue();
  }

  @Test
  void onlyAForcedClusterEndsThatAlsoAfterARestart() {
    AcceptedLogPosition lost =
        AcceptedLogPosition.parse(SEEN.advance(6, new LogPosition("b1", 60, 60), true).format());
    assertThat(lost.advance(9, new LogPosition("b1", 500, 500), true).leaderLostEvents()).isTrue();
    assertThat(lost.advance(10, new LogPosition("b2", 70, 70), true).leaderLostEvents()).isFalse();
    assertThat(AcceptedLogPosition.parse("5 40")).isEqualTo(AcceptedLogPosition.NONE);
  }
}
