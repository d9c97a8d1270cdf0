package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class PortSocketsTest {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  /** After a takeover, the port was dead for the minute in which old connections lingered. */
  @Test
  void connectionsOfAnEarlierServerKeepNoNewPortFromTheMesh() throws IOException {
    try (PortSockets sockets = new PortSockets()) {
      int port;
      try (ServerSocket server = new ServerSocket(0, 1, HERE);
          Socket client = new Socket(HERE, server.getLocalPort())) {
        port = server.getLocalPort();
        server.accept().close();
        assertThat(client.getInputStream().read()).isNegative();
        assertThat(sockets.executeLine("*tcp/" + port + "/")).as("while it listens").isEqualTo("0");
      }
      assertThat(sockets.executeLine("+tcp/" + port + "/")).as("if it may restart").isEqualTo("0");
      assertThat(sockets.executeLine("*tcp/" + port + "/")).isEqualTo("1");
      assertThatThrownBy(() -> new ServerSocket(port, 1, HERE).close())
          .isInstanceOf(BindException.class);
    }
  }
}
