package io.skep.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Services and networks come and go beside clients of another service. */
@EngineTest
@Tag("exhaustive")
@RealTimeouts
@Tag("alone")
final class NetworkChurnTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void hundredsOfServicesCostNoRequestAndLeaveNothing() {
    assertThat(NetworkChaos.run("--faults=CHURN", "--services=200", "--managers=1", "--workers=1"))
        .as("the exit code of skep chaos-networks, whose output names the violations")
        .isZero();
  }
}
