package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.NodePorts;
import io.skep.testbed.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ListenPortsTest {
  /** No other test listens here. */
  private static final String HOST = "127.0.23.78";

  private static ListenPorts choose(int control) throws IOException {
    return ListenPorts.choose(new AdvertiseAddress.HostPort(HOST, control), HOST);
  }

  private static List<Integer> wanted(int control) {
    return List.of(new NodePorts(control).raft(), new NodePorts(control).gossip());
  }

  /** A worker does not listen on its Raft port, and neither does a stopped manager. */
  @Test
  void nodesOfOneHostGetPortsThatNeitherTheOthersNorTheKernelGiveAway() {
    List<Integer> ports = new ArrayList<>();
    for (int control = 12_000; control < 14_000; control++) {
      ports.addAll(wanted(control));
    }
    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port > 60_999 && port < 65_536);
    assertThat(wanted(12_377)).containsExactly(63_074, 63_075);
    assertThat(wanted(2377)).containsExactly(2378, 7946);
  }

  @Test
  void aPortThatIsTakenIsPassedOver() throws IOException {
    int control = FreePorts.next();
    ListenPorts usual = choose(control);
    assertThat(wanted(control)).containsExactly(usual.raft(), usual.gossip());
    try (ServerSocket other = new ServerSocket(usual.raft(), 1, InetAddress.getByName(HOST))) {
      ListenPorts chosen = choose(control);
      assertThat(List.of(chosen.raft(), chosen.gossip(), other.getLocalPort()))
          .doesNotHaveDuplicates()
          .allMatch(port -> port > 60_999);
    }
  }

  @Test
  void theControlPortIsNotChosenAgain() {
    for (int control = 61_000; control < 65_536; control++) {
      assertThat(wanted(control)).doesNotContain(control);
    }
  }

  @Test
  void anAddressOfAnotherHostIsRefused() {
    assertThatThrownBy(
            () -> ListenPorts.choose(new AdvertiseAddress.HostPort("192.0.2.77", 2377), HOST))
        .hasMessageContaining("assign requested address");
  }
}
