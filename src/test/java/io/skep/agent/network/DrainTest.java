package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.Drain.Awaited;
import io.skep.agent.network.state.ToldSwarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A task takes its time to stop only while its clients have another task to go to. */
final class DrainTest {
  private static final String STOPPING = "10.0.1.3";
  private static final String OTHER = "10.0.1.4";

  private final ToldSwarm swarm =
      new ToldSwarm().unready("web.1", 1, STOPPING).ready("db.1", 1, "10.0.1.9");

  private Awaited after(int seconds) {
    return Drain.awaited(
        swarm.state(), STOPPING, Duration.ofSeconds(seconds), Duration.ofSeconds(30));
  }

  /** One websocket kept a service of one replica down for its whole grace period. */
  @Test
  void theLastTaskWaitsBrieflyAndOnlyForRecentRequests() {
    assertThat(after(0)).isEqualTo(Awaited.RECENT_REQUESTS);
    assertThat(after(2)).isEqualTo(Awaited.NOTHING);
  }

  @Test
  void whileAnotherServesRequestsHaveTheWholeGracePeriod() {
    swarm.ready("web.2", 2, OTHER);
    assertThat(after(2)).isEqualTo(Awaited.CLIENTS);
    assertThat(after(29)).isEqualTo(Awaited.REQUESTS);
    assertThat(after(30)).isEqualTo(Awaited.NOTHING);
  }

  @Test
  void aTaskThatStartsOrStopsDoesNotServe() {
    swarm.unready("web.2", 2, OTHER);
    assertThat(after(5)).isEqualTo(Awaited.NOTHING);
  }

  @Test
  void aTaskOnASilentNodeDoesNotServe() {
    swarm.ready("web.2", 2, OTHER).silent(2);
    assertThat(after(5)).isEqualTo(Awaited.NOTHING);
  }

  @Test
  void anUnhealthyTaskWaitsBrieflyAndOnlyWhileAnotherServes() {
    Duration grace = Duration.ofSeconds(30);
    Duration second = Duration.ofSeconds(1);
    assertThat(Drain.isWithdrawing(swarm.state(), STOPPING, second, grace)).isFalse();
    swarm.ready("web.2", 2, OTHER);
    assertThat(Drain.isWithdrawing(swarm.state(), STOPPING, second, grace)).isTrue();
    assertThat(Drain.isWithdrawing(swarm.state(), STOPPING, second, second)).isFalse();
    assertThat(Drain.isWithdrawing(swarm.state(), STOPPING, Duration.ofSeconds(4), grace))
        .isFalse();
  }
}
