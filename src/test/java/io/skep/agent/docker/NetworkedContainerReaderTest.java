package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.docker.NetworkedContainerReader.Details;
import io.skep.agent.engine.NetworkedContainer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which containers a node connects, and where they ask it for names. */
final class NetworkedContainerReaderTest {
  private static JsonNode json(String text) throws IOException {
    return EngineApi.JSON.readTree(text.replace('\'', '"'));
  }

  private static Optional<NetworkedContainer> read(String labels, String networks, String... dns)
      throws IOException {
    JsonNode made =
        json(
            """
            [{'Name': 'old', 'Internal': true, 'IPAM': {'Config': [{'Gateway': '10.0.9.1'}]},
              'Options': {'com.docker.network.bridge.name': 'ov4105'},
              'Labels': {'io.skep.network.id': 'oldid'}},
             {'Name': '0-skep-mesh', 'Labels': {'io.skep.network.id': 'mesh'}},
             {'Name': 'docker_gwbridge', 'Labels': {'io.skep.network.id': 'gateway'}}]""");
    return new NetworkedContainerReader(made.valueStream().toList(), true)
        .read(
            json(
                "{'Labels': {"
                    + labels
                    + "}, 'NetworkSettings': {'Networks': {"
                    + networks
                    + "}}}"),
            new Details(7, Map.of(), List.of(dns), "", ""));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "'io.skep.resolver': '10.0.1.1', 10.0.1.1 192.0.2.53, 10.0.1.1",
        "'io.skep.container': 'old release', 169.254.53.53, 169.254.53.53",
        "'io.skep.container': 'old release', 10.0.9.1, 10.0.9.1",
        "'io.skep.container': 'from a committed image', 192.0.2.53,",
        "'io.skep.resolver': '10.0.1.1', 192.0.2.53,",
        "'any': 'container', 10.0.9.1,",
      })
  void outsideOfOverlaysOnlyAContainerThatAsksTheNodeCounts(
      String labels, String dns, String resolver) throws IOException {
    assertThat(
            read(labels, "'docker_gwbridge': {'IPAddress': '172.18.0.2'}", dns.split(" "))
                .map(NetworkedContainer::resolver))
        .isEqualTo(Optional.ofNullable(resolver));
  }

  @Test
  void theMeshsBridgeComesBeforeTheGatewayBridge() throws IOException {
    String gateway = "'old': {}, 'docker_gwbridge': {'IPAddress': '172.18.0.2'}";
    NetworkedContainer one = read("", gateway).orElseThrow();
    assertThat(one.addresses()).isEqualTo(Map.of("mesh", "172.18.0.2"));
    assertThat(one.addresses6()).isEqualTo(Map.of("mesh", "fd53:6b65:7002::ac12:2"));

    String mesh = "'0-skep-mesh': {'IPAddress': '172.19.0.2', 'GlobalIPv6Address': 'fd00::2'}";
    NetworkedContainer both = read("", mesh + ", " + gateway).orElseThrow();
    assertThat(both.addresses()).isEqualTo(Map.of("mesh", "172.19.0.2"));
    assertThat(both.addresses6()).isEqualTo(Map.of("mesh", "fd00::2"));
  }

  /** As a container without networks, it was answered SERVFAIL until the next list. */
  @Test
  void aContainerThatIsListedAsRestartingDoesNotCountThoughItHasAProcessAgain() throws IOException {
    NetworkedContainerReader reader = new NetworkedContainerReader(List.of(), true);
    Details next = new Details(7, Map.of(), List.of("10.0.1.1"), "", "");
    String listed = "{'State': '%s', 'Labels': {'io.skep.resolver': '10.0.1.1'}}";

    assertThat(reader.read(json(listed.formatted("restarting")), next)).isEmpty();
    assertThat(reader.read(json(listed.formatted("running")), next)).isPresent();
  }
}
