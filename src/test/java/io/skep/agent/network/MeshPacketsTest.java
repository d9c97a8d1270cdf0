package io.skep.agent.network;

import static io.skep.agent.network.state.MeshSwarm.port;
import static io.skep.agent.network.state.MeshSwarm.range;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.network.datapath.BareHost;
import io.skep.agent.network.datapath.ContainerInterfaces;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.probe.RouteInspector;
import io.skep.agent.network.state.MeshSwarm;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.AgentAnswer.PortRoutes;
import io.skep.protocol.AgentQuestion.ReadPort;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends real packets from a client through the nodes a and b to a task on b. */
@EngineTest
final class MeshPacketsTest {
  private static final int PATIENCE_MILLIS = 60_000;
  private static final String A = "192.0.2.1";
  private static final String B = "192.0.2.2";
  private static final String CLIENT = "192.0.2.9";
  private static final String ADDRESS = "io.skep.publish.address";

  private final List<AutoCloseable> opened = new ArrayList<>();
  private BareHost client;
  private BareHost task;
  private MeshNode a;
  private MeshNode b;

  @BeforeEach
  void start() throws Exception {
    client = closed(new BareHost());
    client.run(
        """
        ip link add lan up type bridge mcast_snooping 0
        ip addr add 192.0.2.9/24 dev lan; ip addr add 2001:db8::9/64 dev lan nodad
        """);
    a = closed(new MeshNode("a"));
    b = closed(new MeshNode("b"));
    client.plug("lan", a.host, A + "/24", "2001:db8::1/64");
    client.plug("lan", b.host, B + "/24", "2001:db8::2/64");
    task = container(b, 2);
    b.containers.put("t", MeshSwarm.container());
  }

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closed(T atTheEnd) {
    opened.add(atTheEnd);
    return atTheEnd;
  }

  private BareHost container(MeshNode node, int number) throws Exception {
    BareHost container = closed(new BareHost());
    node.host.plug(
        "docker_gwbridge",
        container,
        "172.18.0." + number + "/16",
        "fd53:6b65:7002::" + number + "/64");
    container.run(
        "ip route add default via 172.18.0.1; ip route add default via fd53:6b65:7002::1");
    return container;
  }

  private void align(NetworkState state) throws Exception {
    a.align(state);
    b.align(state);
  }

  private void publish(List<PortConfig> ports, Map<String, String> labels) throws Exception {
    align(MeshSwarm.publishing(ports, labels));
  }

  private static Socket connect(BareHost from, String address, int port) throws Exception {
    return from.call(
        () -> {
          Socket socket = new Socket();
          socket.connect(new InetSocketAddress(address, port), PATIENCE_MILLIS);
          socket.setSoTimeout(PATIENCE_MILLIS);
          return socket;
        });
  }

  /** Connects, and returns the address that the server sees. */
  private static String seen(BareHost from, String address, int port, BareHost to, int target)
      throws Exception {
    try (ServerSocket server = to.call(() -> new ServerSocket(target));
        Socket caller = connect(from, address, port)) {
      server.setSoTimeout(PATIENCE_MILLIS);
      try (Socket accepted = server.accept()) {
        accepted.getOutputStream().write(7);
        assertThat(caller.getInputStream().read()).isEqualTo(7);
        return IpBlock.text(accepted.getInetAddress().getAddress());
      }
    }
  }

  /** The same with a datagram and its answer. */
  private static String heard(BareHost from, String address, int port, DatagramSocket server)
      throws Exception {
    try (server;
        DatagramSocket caller = from.call(DatagramSocket::new)) {
      caller.connect(InetAddress.ofLiteral(address), port);
      caller.send(new DatagramPacket(new byte[1], 1));
      DatagramPacket question = receive(server);
      server.send(question);
      receive(caller);
      return IpBlock.text(question.getAddress().getAddress());
    }
  }

  private static DatagramPacket receive(DatagramSocket socket) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[1], 1);
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.receive(packet);
    return packet;
  }

  private static DatagramSocket udp(BareHost on, String address, int port) throws Exception {
    return on.call(() -> new DatagramSocket(port, InetAddress.ofLiteral(address)));
  }

  private static void assertRefused(BareHost from, String address, int port) {
    assertThatThrownBy(() -> connect(from, address, port).close())
        .isInstanceOf(ConnectException.class);
  }

  /** The firewall admits only new connections to the port of VXLAN, and checks reverse paths. */
  @Test
  void tasksSeeTheClientThroughAnyNodeBehindAStrictFirewall() throws Exception {
    for (MeshNode node : List.of(a, b)) {
      node.host.run(
          """
          iptables -A INPUT -p udp --dport 4789 -m conntrack --ctstate NEW -j ACCEPT
          iptables -A INPUT -p udp -j DROP
          nft -f - <<'END'
          table inet strict { chain c { type filter hook prerouting priority 10;
          icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
          fib saddr . mark . iif oif missing iif != lo drop
          }
          }
          END
          """);
    }
    NetworkState state = MeshSwarm.publishing(List.of(port("tcp", 8080, 80)), Map.of());
    align(state);
    assertThat(b.align(state)).isEmpty();
    for (String node : List.of(A, B)) {
      assertThat(seen(client, node, 8080, task, 80)).isEqualTo(CLIENT);
    }
    for (String node : List.of("2001:db8::1", "2001:db8::2")) {
      assertThat(seen(client, node, 8080, task, 80)).isEqualTo("2001:db8::9");
    }
    assertThat(b.host.run("ip -d rule show pref 100")).contains("proto kernel");
  }

  private void assertServed() throws Exception {
    for (String node : List.of(A, B)) {
      assertThat(seen(client, node, 8080, task, 80)).isEqualTo(CLIENT);
    }
    assertThat(seen(client, "2001:db8::1", 8080, task, 80)).isEqualTo("2001:db8::9");
    assertThat(seen(a.host, "127.0.0.1", 8080, task, 80)).isEqualTo(MeshAddresses.ipv4(700));
  }

  /** With {@code src_valid_mark}, a strict filter dropped the replies of tasks to other nodes. */
  @Test
  void tailscalesSettingsAndItsExitNodeLeaveTheMeshAlone() throws Exception {
    for (MeshNode node : List.of(a, b)) {
      node.host.run(
          """
          echo 1 > /proc/sys/net/ipv4/conf/all/src_valid_mark
          ip link add tailscale0 up type veth peer name nowhere; ip link set nowhere up
          for version in -4 -6; do
            ip $version rule add pref 5250 fwmark 0x80000/0xff0000 unreachable
            ip $version rule add pref 5270 lookup 52
            ip $version route add default dev tailscale0 table 52
          done
          for lan in 192.0.2.0/24 2001:db8::/64 172.18.0.0/16; do ip route add throw $lan table 52; done
          iptables -t mangle -A PREROUTING -m conntrack --ctstate ESTABLISHED,RELATED \\
            -j CONNMARK --restore-mark --nfmask 0xff0000 --ctmask 0xff0000
          """);
    }
    publish(List.of(port("tcp", 8080, 80)), Map.of());

    assertServed();
  }

  /** Rules without a priority get the one before the lowest, and so came before the node's. */
  @Test
  void aFullTunnelOfWgQuickThatStartsLaterCatchesNoReply() throws Exception {
    List<PortConfig> ports = List.of(port("tcp", 8080, 80), port("udp", 5353, 53));
    publish(ports, Map.of());
    String before = b.host.run("ip rule | sort");
    for (MeshNode node : List.of(a, b)) {
      node.host.run(
          """
          echo 1 > /proc/sys/net/ipv4/conf/all/src_valid_mark
          ip link add wg0 up type veth peer name nowhere; ip link set nowhere up
          for version in -4 -6; do
            ip $version route add default dev wg0 table 51820
            ip $version rule add not fwmark 51820 table 51820
            ip $version rule add table main suppress_prefixlength 0
          done
          iptables -t mangle -A PREROUTING -p udp -j CONNMARK --restore-mark
          """);
    }
    publish(ports, Map.of());

    assertServed();
    assertThat(heard(client, A, 5353, udp(task, "0.0.0.0", 53))).isEqualTo(CLIENT);
    b.host.run("ip rule del table 51820; ip rule del table main suppress_prefixlength 0");
    publish(ports, Map.of());
    assertThat(b.host.run("ip rule | sort")).isEqualTo(before);
  }

  @Test
  void theNodeOfATaskNeedsNoRouteToTheClient() throws Exception {
    client.run("ip addr add 203.0.113.9/32 dev lan");
    client.run("ip route add " + A + " dev lan src 203.0.113.9");
    a.host.run("ip route add default via " + CLIENT);
    publish(List.of(port("tcp", 8080, 80)), Map.of());

    assertThat(seen(client, A, 8080, task, 80)).isEqualTo("203.0.113.9");
  }

  @Test
  void aHostThatGuardsLinkLocalAddressesReachesItsOwnPorts() throws Exception {
    a.host.run("iptables -A OUTPUT -d 169.254.0.0/16 -p tcp -j REJECT");
    publish(List.of(port("tcp", 8080, 80)), Map.of());

    assertServed();
    a.leave();
    assertThat(a.host.run("iptables -S")).doesNotContain("skep");
  }

  /** The mesh once kept 1450 whatever the ingress network said, so large answers hung. */
  @ParameterizedTest
  @CsvSource({"1400, " + A, "1280, " + A, "1400, 2001:db8::1", "1300, 2001:db8::1"})
  void largeAnswersFitThroughAPathThatIsAsSmallAsIngressSays(int mtu, String address)
      throws Exception {
    for (MeshNode node : List.of(a, b)) {
      node.host.run(
          """
          nft 'table inet path { chain c { type filter hook prerouting priority -500;
            iifname eth0 udp dport 4789 udp length > %d drop; }; }'

          """
              .formatted(mtu - 20));
    }
    OverlayNetwork ingress =
        new OverlayNetwork(
            "i", "i", 4096, List.of(), false, true, Map.of(NetworkMtu.OPTION, "" + mtu));
    align(
        MeshSwarm.publishing(List.of(port("tcp", 8080, 80)), Map.of())
            .with(
                new NetworkUpdate(
                    2,
                    false,
                    false,
                    4789,
                    List.of(),
                    List.of(ingress),
                    List.of(),
                    List.of(),
                    List.of())));
    for (MeshNode node : List.of(a, b)) {
      node.host.run("ip link set vxm gso_max_segs 1");
    }

    try (ServerSocket server = task.call(() -> new ServerSocket(80));
        Socket caller = connect(client, address, 8080);
        Socket accepted = server.accept()) {
      accepted.setSoTimeout(PATIENCE_MILLIS);
      accepted.getOutputStream().write(new byte[20_000]);
      caller.getOutputStream().write(new byte[20_000]);

      assertThat(caller.getInputStream().readNBytes(20_000)).hasSize(20_000);
      assertThat(accepted.getInputStream().readNBytes(20_000)).hasSize(20_000);
    }
    assertServed();
  }

  /** The chain is like that of Docker 29, which writes it anew when it restarts. */
  @Test
  void theMeshPassesTheEnginesNftablesBackend() throws Exception {
    for (int start = 0; start < 2; start++) {
      b.host.run(
          """
          nft -f - <<'END'
          table ip docker-bridges
          delete table ip docker-bridges
          table ip docker-bridges { chain filter-FORWARD { type filter hook forward priority 0;
          ct state established,related accept
          oifname "docker_gwbridge" drop
          }
          }
          END
          """);
      publish(List.of(port("tcp", 8080, 80)), Map.of());
      publish(List.of(port("tcp", 8080, 80)), Map.of());

      assertServed();
      assertThat(b.host.run("nft list table ip docker-bridges")).containsOnlyOnce("skep-mesh");
    }
    b.leave();
    assertThat(b.host.run("nft list table ip docker-bridges")).doesNotContain("skep");
  }

  @ParameterizedTest
  @ValueSource(strings = {A, "2001:db8::1"})
  void aHalfClosedConnectionWaitsForItsAnswerLongerThanAMinute(String address) throws Exception {
    publish(List.of(port("tcp", 8080, 80)), Map.of());
    try (ServerSocket server = task.call(() -> new ServerSocket(80));
        Socket caller = connect(client, address, 8080);
        Socket _ = server.accept()) {
      caller.shutdownOutput();

      assertThat(List.of(a.host.halfClosedFor(), b.host.halfClosedFor()))
          .allMatch(seconds -> seconds > 86_400);
    }
  }

  /** Engine 26 leaves its chains in this order when firewalld reloads. */
  @Test
  void theEnginesIsolationOfBridgesComesBehindThePassages() throws Exception {
    b.host.run(
        """
        iptables -N DOCKER-ISOLATION-STAGE-1
        iptables -A DOCKER-ISOLATION-STAGE-1 -o docker_gwbridge -j DROP
        iptables -I FORWARD -j DOCKER-ISOLATION-STAGE-1
        """);
    publish(List.of(port("tcp", 8080, 80)), Map.of());

    assertServed();
  }

  /** The task's rule for replies once hid from its socket what size the first refusal had named. */
  @ParameterizedTest
  @ValueSource(strings = {A, "2001:db8::1"})
  void datagramsThatAreTooLargeForTheMeshPassWhenTheyAreRepeated(String address) throws Exception {
    publish(List.of(port("udp", 5353, 53)), Map.of());
    new ContainerInterfaces(
            Map.of(), Set.of(), "172.18.0.2", "172.18.0.1", "fd53:6b65:7002::2", false)
        .apply(task.pid());
    int size = address.equals(A) ? 1472 : 1452;
    try (DatagramSocket server = udp(task, "::", 53);
        DatagramSocket caller = client.call(DatagramSocket::new)) {
      server.setSoTimeout(200);
      caller.setSoTimeout(200);
      await()
          .ignoreExceptions()
          .until(
              () -> {
                DatagramPacket packet =
                    new DatagramPacket(new byte[size], size, InetAddress.ofLiteral(address), 5353);
                caller.send(packet);
                server.receive(packet);

                server.send(packet);
                caller.receive(packet);
                return packet.getLength() == size;
              });
    }
  }

  @Test
  void aClientMayHaveAnAddressInASubnetOfTheTasksOverlay() throws Exception {
    task.run(
        "ip link add eth1 up type veth peer name end; ip link set end up; ip addr add 192.0.2.77/24 dev eth1");
    new ContainerInterfaces(Map.of(), Set.of(), "172.18.0.2", "172.18.0.1", "", false)
        .apply(task.pid());
    publish(List.of(port("tcp", 8080, 80)), Map.of());

    assertThat(seen(client, A, 8080, task, 80)).isEqualTo(CLIENT);
  }

  /** The caller on a has the address of the task on b, and no node has been told of it. */
  @Test
  void containersAndHostsReachPublishedPorts() throws Exception {
    publish(List.of(port("tcp", 8080, 80)), Map.of());
    BareHost twin = container(a, 2);
    assertThat(seen(twin, A, 8080, task, 80)).isEqualTo(MeshAddresses.ipv4(700));
    assertThat(seen(twin, "2001:db8::1", 8080, task, 80)).isEqualTo(MeshAddresses.ipv6(700));
    assertThat(seen(container(b, 3), B, 8080, task, 80)).isEqualTo("172.18.0.1");
    assertThat(seen(task, B, 8080, task, 80)).isEqualTo("172.18.0.1");
    assertThat(seen(task, "2001:db8::2", 8080, task, 80)).isEqualTo("fd53:6b65:7002::1");
    assertThat(seen(a.host, "127.0.0.1", 8080, task, 80)).isEqualTo(MeshAddresses.ipv4(700));
    assertThat(seen(b.host, "127.0.0.1", 8080, task, 80)).isEqualTo("172.18.0.1");
    assertThat(seen(task, "2001:db8::9", 99, client, 99)).isEqualTo("2001:db8::2");
  }

  @Test
  void rangesKeepOrShiftTheirPortsAndSpareThoseOfOtherPrograms() throws Exception {
    List<PortConfig> ports = new ArrayList<>(range("udp", 10_001, 1000, 20_001));
    ports.addAll(range("tcp", 5000, 100, 5000));
    DatagramSocket other = udp(a.host, A, 10_500);
    NetworkState state = MeshSwarm.publishing(ports, Map.of());
    align(state);
    assertThat(a.ports.describeOccupied()).containsExactly("10500/udp");
    assertThatThrownBy(() -> udp(a.host, A, 10_501)).isInstanceOf(BindException.class);
    for (int port : List.of(10_001, 10_499, 10_501, 11_000)) {
      assertThat(heard(client, A, port, udp(task, "0.0.0.0", port + 10_000))).isEqualTo(CLIENT);
    }
    assertThat(heard(client, "2001:db8::1", 10_777, udp(task, "::", 20_777)))
        .isEqualTo("2001:db8::9");
    assertThat(seen(client, A, 5099, task, 5099)).isEqualTo(CLIENT);
    assertThat(heard(client, A, 10_500, other)).isEqualTo(CLIENT);
    assertThat(a.host.call(() -> new RouteInspector().read(new ReadPort("udp", 10_777, List.of()))))
        .isEqualTo(new PortRoutes(List.of(), List.of(2), false));
    ReadPort elsewhere = new ReadPort("udp", 10_777, List.of("198.18.0.0/24"));
    assertThat(a.host.call(() -> new RouteInspector().read(elsewhere)).withoutAddress()).isTrue();
    assertThat(a.host.call(() -> new RouteInspector().read(new ReadPort("udp", 10_500, List.of()))))
        .isEqualTo(new PortRoutes(List.of(), List.of(), false));

    a.align(state); // The other program has ended.
    assertThat(a.ports.describeOccupied()).isEmpty();
    assertThat(a.host.run("nft list chain inet skep ranges_published")).contains("10001-11000");

    align(
        MeshSwarm.of(
            new ServiceEndpoint(
                "s", "s", Map.of(), Map.of(), range("tcp", 5000, 100, 5000), true)));
    assertThat(seen(client, A, 5050, task, 5050)).isEqualTo("172.18.0.1");
    udp(a.host, A, 10_501).close();
  }

  @Test
  void aLimitedPortIsTakenOnItsAddressesOnly() throws Exception {
    a.host.run("ip addr add 198.51.100.1/24 dev eth0");
    b.host.run("ip route add default via " + CLIENT);
    client.run("ip addr add 198.51.100.9/24 dev lan");
    List<PortConfig> ports = List.of(port("tcp", 8080, 80), port("tcp", 8443, 443));
    publish(ports, Map.of(ADDRESS, "198.51.100.0/24", ADDRESS + ".8443", "127.0.0.1,2001:db8::1"));
    assertThat(seen(client, "198.51.100.1", 8080, task, 80)).isEqualTo("198.51.100.9");
    assertThat(seen(a.host, "127.0.0.1", 8443, task, 443)).isEqualTo(MeshAddresses.ipv4(700));
    assertThat(seen(client, "2001:db8::1", 8443, task, 443)).isEqualTo("2001:db8::9");
    closed(task.call(() -> new ServerSocket(80)));
    closed(task.call(() -> new ServerSocket(443)));
    for (String address : List.of(A, B, "2001:db8::2")) {
      assertRefused(client, address, 8080);
      assertRefused(client, address, 8443);
    }
    assertThatThrownBy(() -> a.host.call(() -> new ServerSocket(8080)))
        .isInstanceOf(BindException.class);
    a.host.call(() -> new ServerSocket(8080, 1, InetAddress.ofLiteral(A))).close();
    assertThat(b.host.call(() -> new RouteInspector().read(new ReadPort("tcp", 8443, List.of()))))
        .isEqualTo(new PortRoutes(List.of("172.18.0.2"), List.of(), false));

    publish(ports, Map.of());
    connect(client, A, 8080).close();
  }

  @Test
  void port53LeavesTheHostsResolverItsQuestions() throws Exception {
    DatagramSocket stub = udp(b.host, "127.0.0.53", 53);
    DatagramSocket cache = udp(a.host, "127.0.0.1", 53);
    publish(List.of(port("udp", 53, 53)), Map.of());
    assertThat(heard(b.host, "127.0.0.53", 53, stub)).isEqualTo("127.0.0.1");
    udp(b.host, "127.0.0.53", 53).close(); // It can start again.
    assertThat(heard(a.host, "127.0.0.1", 53, cache)).isEqualTo("127.0.0.1");
    assertThat(heard(client, A, 53, udp(task, "0.0.0.0", 53))).isEqualTo(CLIENT);
    assertThat(heard(task, B, 53, udp(task, "0.0.0.0", 53))).isEqualTo("172.18.0.1");
    assertThat(heard(b.host, "127.0.0.1", 53, udp(task, "0.0.0.0", 53))).isEqualTo("172.18.0.1");
    assertThatThrownBy(() -> udp(b.host, "0.0.0.0", 53)).isInstanceOf(BindException.class);
    assertThat(a.ports.describeOccupied()).isEmpty();
  }

  /** Release 0.2.0 gives replies their hardware address in a table of the device. */
  @Test
  void aConnectionOutlastsTheChangeFromTheEarlierWayOfReplies() throws Exception {
    NetworkState state = MeshSwarm.publishing(List.of(port("tcp", 8080, 80)), Map.of());
    align(state);
    b.host.run(
        """
            while ip rule del pref 99 2>/dev/null; do :; done
            while ip rule del pref 100 2>/dev/null; do :; done
            ip neigh add 169.254.127.254 lladdr 02:00:00:00:00:01 dev vxm nud permanent
            ip rule add pref 100 fwmark 0x10000/0x10000 lookup 10000
            ip addr add 169.254.64.2/18 dev vxm
            ip rule add pref 99 iif vxm lookup main
            nft flush chain inet skep replies
            nft add rule inet skep replies ct mark != 0 meta mark set ct mark
            ip route add default via 169.254.127.254 dev vxm table 10000
            nft -f - <<'END'
            table netdev skep { chain replies { type filter hook egress device "vxm" priority 0;
            ether daddr set %s meta mark set 0
            }
            }
            END
            """
            .formatted(MeshAddresses.mac(700)));
    try (ServerSocket server = task.call(() -> new ServerSocket(80));
        Socket caller = connect(client, A, 8080);
        Socket accepted = server.accept()) {
      b.restart();
      b.align(state);
      accepted.getOutputStream().write(7);
      assertThat(caller.getInputStream().read()).isEqualTo(7);
    }
    assertThat(b.host.run("nft list tables; ip rule; ip route show table all; ip neigh"))
        .doesNotContain("netdev", "10000", "169.254.127.254", "169.254.64.0/18 dev");
  }
}
