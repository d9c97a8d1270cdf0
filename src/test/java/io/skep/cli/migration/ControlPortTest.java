package io.skep.cli.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.node.AdvertiseAddress;
import io.skep.node.ListenPorts;
import io.skep.testbed.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class ControlPortTest {
  private static final String HOST = "127.0.23.79";

  @Test
  void theRaftPortThatIsCheckedIsTheOneThatTheManagerWillUse() throws IOException {
    ControlPort control = new ControlPort(HOST, FreePorts.next());
    int raft = ListenPorts.choose(new AdvertiseAddress.HostPort(HOST, control.port()), HOST).raft();
    control.requireFreeRaftPort();
    try (ServerSocket _ = new ServerSocket(raft, 1, InetAddress.getByName(HOST))) {
      assertThatThrownBy(control::requireFreeRaftPort).hasMessageContaining("TCP port " + raft);
    }
  }
}
