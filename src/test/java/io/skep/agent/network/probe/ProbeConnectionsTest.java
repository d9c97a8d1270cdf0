package io.skep.agent.network.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.Test;

/** The servers of probes. */
final class ProbeConnectionsTest {
  @Test
  void aPortThatIsStillHeldIsTriedAgain() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    DatagramChannel earlier = DatagramChannel.open().bind(any);
    try (earlier;
        DatagramChannel server = DatagramChannel.open()) {
      SocketAddress held = earlier.getLocalAddress();

      ProbeConnections.retryBind(
          () -> {
            try (earlier) {
              return server.bind(held);
            }
          });

      assertThat(server.getLocalAddress()).isEqualTo(held);
    }
  }
}
