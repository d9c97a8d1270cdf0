package io.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.LogPosition;
import org.junit.jupiter.api.Test;

/** A leader that lacks events which a node has acted on is not obeyed, whatever its term. */
final class ObeyedLogTest {
  private static final ObeyedLog SEEN =
      ObeyedLog.NONE.after(5, new LogPosition("b1", 40, 100), true);

  @Test
  void aLeaderWithAllEventsIsObeyed() {
    assertThat(SEEN.after(5, new LogPosition("b1", 40, 100), true).isLost()).isFalse();
    assertThat(SEEN.after(5, new LogPosition("b1", 120, 120), true).isLost()).isFalse();
    assertThat(SEEN.after(6, new LogPosition("b1", 101, 101), true).isLost()).isFalse();
    assertThat(SEEN.after(6, null, true).isLost()).isFalse();
  }

  @Test
  void anOrderThatIsOnlyLateChangesNothing() {
    assertThat(SEEN.after(5, new LogPosition("b1", 40, 90), false)).isEqualTo(SEEN);
  }

  @Test
  void aManagerThatWasPutBackIsFoundOutAlthoughItsLogHasGrown() {
    assertThat(SEEN.after(5, new LogPosition("b1", 40, 90), true).isLost()).isTrue();
    assertThat(SEEN.after(5, new LogPosition("b1", 60, 200), true).isLost()).isTrue();
    assertThat(SEEN.after(6, new LogPosition("b1", 60, 200), true).isLost()).isTrue();
  }

  @Test
  void onlyAForcedClusterEndsThatAlsoAfterARestart() {
    ObeyedLog lost = ObeyedLog.parse(SEEN.after(6, new LogPosition("b1", 60, 60), true).text());
    assertThat(lost.after(9, new LogPosition("b1", 500, 500), true).isLost()).isTrue();
    assertThat(lost.after(10, new LogPosition("b2", 70, 70), true).isLost()).isFalse();
    assertThat(ObeyedLog.parse("5 40")).isEqualTo(ObeyedLog.NONE);
  }
}
