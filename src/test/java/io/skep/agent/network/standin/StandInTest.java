package io.skep.agent.network.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.StandInNameServer;
import org.junit.jupiter.api.Test;

final class StandInTest {
  /** After an upgrade or a downgrade, a daemon must find the stand-in of the other release. */
  @Test
  void theMainClassKeepsItsReleasedName() {
    assertThat(StandInNameServer.class.getName())
        .isEqualTo(StandIn.MAIN_CLASS)
        .isEqualTo("io.skep.agent.network.StandInNameServer");
  }
}
