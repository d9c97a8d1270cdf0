package io.skep.daemon.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.node.StartupException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The address for metrics has the same option as for dockerd. */
final class DaemonOptionsTest {
  @Test
  void anAddressMayBeLeftOut() {
    assertThat(DaemonOptions.parseMetricsAddress("127.0.0.1:9323"))
        .hasToString("tcp://127.0.0.1:9323");
    assertThat(DaemonOptions.parseMetricsAddress(":9323")).hasToString("tcp://0.0.0.0:9323");
    assertThat(DaemonOptions.parseMetricsAddress("[::1]:9323").port()).isEqualTo(9323);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "9323", "10.0.0.1", "tcp://10.0.0.1:1", "10.0.0.1:port", "a b:1"})
  void whatIsNoAddressIsRefusedWithAnExample(String text) {
    assertThatThrownBy(() -> DaemonOptions.parseMetricsAddress(text))
        .isInstanceOf(StartupException.class)
        .hasMessageStartingWith("--metrics-addr: " + text)
        .hasMessageContaining("10.0.0.1:9323");
  }
}
