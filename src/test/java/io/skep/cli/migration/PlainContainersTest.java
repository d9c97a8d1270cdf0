package io.skep.cli.migration;

import static io.skep.testbed.LocalDaemon.json;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlainContainersTest {
  @ParameterizedTest
  @CsvSource({"running, b37d, true", "running, '', false", "paused, '', false", "exited, '', true"})
  void aFailedConnectionDoesNotCount(String status, String endpoint, boolean isConnected) {
    String text =
        "{'State':{'Status':'%s'},'NetworkSettings':{'Networks':{'back':{'EndpointID':'%s'}}}}"
            .formatted(status, endpoint);
    var container = json(text.replace('\'', '"'));
    assertThat(PlainContainers.isConnected(container, "back")).isEqualTo(isConnected);
    assertThat(PlainContainers.isConnected(container, "other")).isFalse();
  }
}
