package io.skep.dispatcher;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TcpHostProbeTest {
  private static final NodeId NODE = new NodeId("node");

  private static TcpHostProbe asking(int port) {
    TcpHostProbe probe = new TcpHostProbe(port);
    await()
        .until(
            () -> {
              probe.probe(Map.of(NODE, "127.0.0.1"));
              return probe.hasAnswered(NODE);
            });
    return probe;
  }

  @Test
  void aDaemonThatAcceptsNothingIsAbsentThoughItsHostAnswers() throws IOException {
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      TcpHostProbe probe = asking(frozen.getLocalPort());
      await()
          .untilAsserted(
              () -> assertThat(probe.nodesWithoutDaemon(node -> true)).containsExactly(NODE));
    }
  }

  @Test
  void aRefusalCountsOnlyWithoutASession() throws IOException {
    int port;
    try (ServerSocket gone = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = gone.getLocalPort();
    }
    TcpHostProbe probe = asking(port);
    await()
        .untilAsserted(
            () -> assertThat(probe.nodesWithoutDaemon(node -> false)).containsExactly(NODE));
    await().untilAsserted(() -> assertThat(probe.nodesWithoutDaemon(node -> true)).isEmpty());
  }
}
