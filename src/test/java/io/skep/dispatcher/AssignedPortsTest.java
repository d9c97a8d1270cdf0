package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The assignment of a task stays small, however many ports its service has in the mesh. */
final class AssignedPortsTest {
  private static List<PortConfig> range(String protocol, int count, String mode) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(port -> new PortConfig(null, protocol, port, port, mode))
        .toList();
  }

  @Test
  void aRangeHidesNeitherAnotherProtocolNorPortsInHostMode() {
    List<PortConfig> web = range("tcp", 2, "ingress");
    List<PortConfig> onHost = range("sctp", 100, "host");
    List<PortConfig> all =
        Stream.of(range("udp", 10_000, "ingress"), web, onHost).flatMap(List::stream).toList();
    assertThat(AssignmentBuilder.truncatePorts(new EndpointSpec("vip", all)).ports())
        .hasSize(64 + 2 + 100)
        .containsAll(web)
        .containsAll(onHost);
  }
}
