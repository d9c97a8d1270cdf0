package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

  /** A worker does not listen on its Raft port, and neither does a stopped manager. */
  @Test
  void nodesOfOneHostGetPortsThatNeitherTheOthersNorTheKernelGiveAway() throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int control = 12_000; control < 14_000; control++) {
      ports.addAll(ListenPorts.spare(control).limit(2).boxed().toList());
    }
    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port > 60_999 && port < 65_536);
    assertThat(ListenPorts.spare(12_377)).startsWith(63_074, 63_075);
  }

  @Test
  void aPortThatIsTakenIsPassedOver() throws IOException {
    int control = FreePorts.next();
    ListenPorts usual = choose(control);
    assertThat(ListenPorts.spare(control)).containsSubsequence(usual.raft(), usual.gossip());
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
      assertThat(ListenPorts.spare(control).limit(2)).doesNotContain(control);
    }
  }

  @Test
  void anAddressOfAnotherHostIsRefused() {
    assertThatThrownBy(
            () -> ListenPorts.choose(new AdvertiseAddress.HostPort("192.0.2.77", 2377), HOST))
        .hasMessageContaining("assign requested address");
  }
}
