package io.skep.cli.migration;

import static io.skep.testbed.LocalDaemon.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.migration.StandaloneContainers.Attachment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StandaloneContainersTest {
  @ParameterizedTest
  @CsvSource({"running, b37d, true", "running, '', false", "paused, '', false", "exited, '', true"})
  void aFailedConnectionDoesNotCount(String status, String endpoint, boolean isConnected) {
    String text =
        "{'State':{'Status':'%s'},'NetworkSettings':{'Networks':{'back':{'EndpointID':'%s'}}}}"
            .formatted(status, endpoint);
    var container = json(text.replace('\'', '"'));
    assertThat(StandaloneContainers.isConnected(container, "back")).isEqualTo(isConnected);
    assertThat(StandaloneContainers.isConnected(container, "other")).isFalse();
  }

  @Test
  void anEndpointReturnsWithItsAliasesAndWithoutSkepsNotes() {
    assertThat(
            attached("{'DriverOpts':{'io.skep.aliases':'a,b%2Cc','own':'1'}}").requestedEndpoint())
        .hasValueSatisfying(
            it ->
                assertThat(it)
                    .hasToString("{\"DriverOpts\":{\"own\":\"1\"},\"Aliases\":[\"a\",\"b,c\"]}"));
    assertThat(attached("{'DriverOpts':{'io.skep.gateway':'true'}}").requestedEndpoint()).isEmpty();
  }

  private static Attachment attached(String endpoint) {
    return new Attachment("b37d", "plain", "back", json(endpoint.replace('\'', '"')));
  }
}
