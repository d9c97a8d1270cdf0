package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real packets on one node without an engine. */
@EngineTest
final class GatewaysTest {
  private static final OverlayNetwork BACK =
      new OverlayNetwork(
          "back",
          "back",
          4096,
          List.of(
              new IpamPool("10.0.1.0/24", null, "10.0.1.1", Map.of()),
              new IpamPool("fd01::/64", null, "fd01::1", Map.of())),
          false,
          false,
          Map.of());
  private static final Peer SELF = new Peer("n1", "n1", "192.0.2.1", 1, false, "");

  private BareHost host;
  private BareHost gateway;
  private BareHost client;
  private BareHost server;

  @BeforeEach
  void start() throws Exception {
    host = new BareHost();
    gateway = new BareHost();
    client = new BareHost();
    server = new BareHost();
    host.run("ip link add ov4096 up type bridge; ip addr add 10.0.1.77/32 dev lo");
    host.plug("ov4096", client, "10.0.1.5/24", "fd01::5/64");
    host.plug("ov4096", server, "10.0.1.6/24", "fd01::6/64");
  }

  @AfterEach
  void end() throws IOException {
    for (BareHost each : List.of(host, gateway, client, server)) {
      each.close();
    }
  }

  /** The service web has its task in the server, and idle has none. */
  private void align(List<NetworkedContainer> containers) throws Exception {
    align(containers, SELF);
  }

  private void align(List<NetworkedContainer> containers, Peer... nodes) throws Exception {
    List<ServiceEndpoint> services =
        List.of(
            new ServiceEndpoint(
                "web", "web", Map.of("back", "10.0.1.2"), Map.of(), List.of(), false),
            new ServiceEndpoint(
                "idle", "idle", Map.of("back", "10.0.1.3"), Map.of(), List.of(), false));
    TaskEndpoint task =
        new TaskEndpoint("t", "t", List.of(), "web", "n1", Map.of("back", "10.0.1.6"), true);
    NetworkState state =
        NetworkState.NONE.with(
            new NetworkUpdate(
                1,
                true,
                false,
                4789,
                List.of(nodes),
                List.of(BACK),
                services,
                List.of(task),
                List.of()));
    Gateways gateways = new Gateways(gateway.pid(), List.of(BACK));
    host.call(
        () -> {
          NodeLayout layout = new NodeLayout(List.of(BACK), gateways, Links.read(0));
          GatewayReconciler.reconcile(gateways, state.packetSizes(), layout.host());
          DesiredNetworks wanted =
              DesiredNetworks.of(
                  new Endpoints(state), SELF, "", layout, containers, Map.of(), port -> true);
          return new KernelReconciler()
              .reconcile(wanted, null, new TunnelKeys("", "", "none"), 4789, true);
        });
  }

  private NetworkedContainer listed() {
    Map<String, String> macs = Map.of("10.0.1.5", OverlayNames.mac("10.0.1.5"));
    return new NetworkedContainer(
        "c",
        "c",
        "",
        client.pid(),
        Map.of("back", "10.0.1.5"),
        Map.of(),
        macs,
        Set.of(),
        true,
        List.of(),
        Map.of(),
        "",
        List.of(),
        List.of());
  }

  private Socket connect(String address) throws Exception {
    Socket socket = client.call(() -> SocketChannel.open().socket());
    socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), 80), 30_000);
    return socket;
  }

  private ServerSocket listen() throws Exception {
    ServerSocket socket = server.call(() -> new ServerSocket(80));
    socket.setSoTimeout(30_000);
    return socket;
  }

  @Test
  void aConnectionThroughTheGatewayKeepsItsAddressAndOutlastsTheContainersOwnRules()
      throws Exception {
    align(List.of());
    try (ServerSocket listening = listen();
        Socket early = connect("10.0.1.2");
        Socket taken = listening.accept()) {
      assertThat(taken.getInetAddress()).isEqualTo(InetAddress.ofLiteral("10.0.1.5"));
      assertThat(taken.getPort()).isBetween(61_440, 62_463);

      align(List.of(listed()));

      taken.setSoTimeout(30_000);
      early.getOutputStream().write(7);
      assertThat(taken.getInputStream().read()).isEqualTo(7);
      try (Socket late = connect("10.0.1.2");
          Socket direct = listening.accept()) {
        assertThat(direct.getPort()).isEqualTo(late.getLocalPort());
      }
    }
  }

  @Test
  void soDoesOneOverIpv6() throws Exception {
    align(List.of());
    try (ServerSocket listening = listen();
        Socket _ = connect("fd01::2");
        Socket taken = listening.accept()) {
      assertThat(taken.getInetAddress()).isEqualTo(InetAddress.ofLiteral("fd01::5"));
    }
  }

  @Test
  void aServiceWithoutTasksRefusesEitherWay() throws Exception {
    for (List<NetworkedContainer> containers :
        List.of(List.<NetworkedContainer>of(), List.of(listed()))) {
      align(containers);

      assertThatThrownBy(() -> connect("10.0.1.3")).isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void datagramsToAServiceWithoutTasksFailOnlyOnAConnectedSocket() throws Exception {
    align(List.of(listed()));
    InetSocketAddress idle = new InetSocketAddress(InetAddress.ofLiteral("10.0.1.3"), 8125);
    try (DatagramSocket socket = client.call(DatagramSocket::new)) {
      socket.send(new DatagramPacket(new byte[1], 1, idle));

      socket.connect(idle);
      socket.setSoTimeout(30_000);
      assertThatThrownBy(
              () -> {
                socket.send(new DatagramPacket(new byte[1], 1));
                socket.receive(new DatagramPacket(new byte[1], 1));
              })
          .isInstanceOf(PortUnreachableException.class);
    }
  }

  @Test
  void framesSkipTheHostsFirewallAndNeverReachTheHost() throws Exception {
    align(List.of(listed()));
    host.run(
        """
        nft 'table inet own { counter seen {}
          chain passing { type filter hook forward priority 0; policy drop; }
          chain taking { type filter hook input priority 0; ip daddr 10.0.1.77 counter name seen; }; }'
        """);
    String bridge = host.run("ip -br link show ov4096").split("\\s+")[2];
    client.run(
        "ip neigh add 10.0.1.77 dev eth0 lladdr "
            + bridge
            + "; busybox ping -c 1 -W 1 10.0.1.77; :");

    try (ServerSocket listening = listen();
        Socket sent = connect("10.0.1.6");
        Socket taken = listening.accept()) {
      assertThat(taken.getPort()).isEqualTo(sent.getLocalPort());
    }
    assertThat(host.run("nft list counter inet own seen")).contains("packets 0 ");
  }

  @Test
  void aRunningContainerFollowsTheSmallestHostUnlessItHasChosenAnMtu() throws Exception {
    Peer small = new Peer("n2", "n2", "192.0.2.2", 2, false, "", false, 1400);
    align(List.of(listed()), SELF, small);

    assertThat(client.run("ip link show eth0")).contains("mtu 1350");
    assertThat(gateway.run("ip link show ov4096")).contains("mtu 1350");
    assertThat(host.run("ip -o link | grep -E 'vx|skep|veth" + client.pid() + "'").lines())
        .hasSize(4)
        .allMatch(line -> line.contains("mtu 1350"));
    align(List.of(listed()), SELF);
    assertThat(client.run("ip link show eth0")).contains("mtu 1450");
    client.run("ip link set eth0 mtu 1300");
    align(List.of(listed()), SELF);
    assertThat(client.run("ip link show eth0")).contains("mtu 1300");
  }

  /** Its translation was forgotten after 60 s, so a later answer never arrived. */
  @Test
  void aHalfClosedConnectionToAVirtualIpWaitsForItsAnswer() throws Exception {
    align(List.of(listed()));
    try (ServerSocket listening = listen();
        Socket caller = connect("10.0.1.2");
        Socket _ = listening.accept()) {
      caller.shutdownOutput();

      assertThat(client.halfClosedFor()).isGreaterThan(86_400);
    }
  }
}
