package io.skep.api.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.proxy.LocalNetworks.Backing;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients see a container in an overlay network as they would in Docker Swarm. */
final class ContainerDescriptionTest {
  private static final List<Backing> MADE =
      List.of(new Backing("back-x1", "x1", "back", true, List.of()));

  private static ObjectNode json(String text) throws IOException {
    return (ObjectNode) new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  @Test
  void whatTheNodeHasAddedIsHiddenAndWhatTheUserGaveIsShown() throws IOException {
    ObjectNode container =
        json(
            """
            {'Config': {'Labels': {'io.skep.resolver': '10.0.1.1', 'io.skep.dns': '192.0.2.53'}},
             'HostConfig': {'NetworkMode': 'back-x1', 'Dns': ['10.0.1.1', '192.0.2.53']},
             'NetworkSettings': {'Networks': {'docker_gwbridge': {}, 'back-x1':
               {'NetworkID': 'e7', 'Gateway': '10.0.1.1', 'DNSNames': ['app', '40810e8f44fe']}}}}""");
    ContainerDescription.stashAliases(
        container.withObject("/NetworkSettings/Networks/back-x1"), List.of("app", "a,b"));

    ContainerDescription.convert(container, MADE);

    assertThat(container)
        .isEqualTo(
            json(
                """
                {'Config': {'Labels': {'io.skep.dns': '192.0.2.53'}},
                 'HostConfig': {'NetworkMode': 'back', 'Dns': ['192.0.2.53']},
                 'NetworkSettings': {'Networks': {'back':
                   {'NetworkID': 'x1', 'Gateway': '', 'IPv6Gateway': '', 'DriverOpts': null,
                    'Aliases': ['app', 'a,b'], 'DNSNames': ['app', 'a,b', '40810e8f44fe']}}}}"""));
  }

  @Test
  void aContainerThatItsUserPutIntoTheGatewayNetworkIsLeftAlone() throws IOException {
    ObjectNode container =
        json(
            """
            {'HostConfig': {'Dns': ['10.0.1.1']},
             'NetworkSettings': {'Networks': {'docker_gwbridge': {}, 'back': {'NetworkID': 'e8'}}}}""");
    ObjectNode before = container.deepCopy();

    ContainerDescription.convert(container, MADE);

    assertThat(container).isEqualTo(before);
  }
}
