package io.skep.agent.network.datapath;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.MeshNode;
import io.skep.agent.network.state.MeshSwarm;
import io.skep.agent.network.state.NetworkState;
import io.skep.testbed.EngineTest;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node forwards IPv6 for its containers, and stays an ordinary host for everybody else. */
@EngineTest
final class MeshIpv6Test {
  private static final NetworkState PUBLISHED =
      MeshSwarm.publishing(List.of(MeshSwarm.port("tcp", 8080, 80)), Map.of());

  private static final String SETTINGS =
      """
      cd /proc/sys/net
      grep . ipv6/conf/*/forwarding ipv6/conf/*/accept_ra ipv4/conf/*/route_localnet
      ip -o addr show dev docker_gwbridge | grep -e fd53 -e fe80::53/
      ip -4 rule; ip -6 rule; iptables -S; ip6tables -S; nft list tables | grep skep
      """;

  private BareHost router;
  private MeshNode node;

  @BeforeEach
  void start() throws Exception {
    router = new BareHost();
    node = new MeshNode("a");
    router.run(
        """
        ip link add lan up type bridge mcast_snooping 0
        ip addr add 2001:db8::9/64 dev lan nodad
        echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
        nft 'add table ip6 t; add chain ip6 t c { type filter hook output priority 0; }'
        nft add rule ip6 t c ip6 hoplimit set 255
        """);
    router.plug("lan", node.host, "192.0.2.1/24", "2001:db8::1/64");
  }

  @AfterEach
  void end() throws Exception {
    router.close();
    node.close();
  }

  /** Sends advertisements until the node has a default route over a device. */
  private void advertiseUntilRouted(String device) throws Exception {
    int lan = Integer.parseInt(router.run("ip -o link show lan | cut -d: -f1"));
    await().until(() -> router.call(() -> advertise(lan)) && routes().contains("dev " + device));
  }

  private String routes() throws Exception {
    return node.host.run("ip -6 route show default");
  }

  private static boolean advertise(int device) {
    byte[] packet = HexFormat.of().parseHex("8600000040002328" + "0".repeat(16));
    ByteBuffer to = ByteBuffer.allocate(28).order(ByteOrder.nativeOrder());
    to.putShort((short) 10).put(8, InetAddress.ofLiteral("ff02::1").getAddress());
    to.putInt(24, device);
    var number = ValueLayout.JAVA_INT;
    var pointer = ValueLayout.ADDRESS;
    try (Arena arena = Arena.ofConfined()) {
      int socket =
          (int) function("socket", number, number, number).invoke(10, 3, 58); // Raw ICMPv6.
      int sent =
          (int)
              function("sendto", number, pointer, ValueLayout.JAVA_LONG, number, pointer, number)
                  .invoke(
                      socket,
                      arena.allocateFrom(ValueLayout.JAVA_BYTE, packet),
                      (long) packet.length,
                      0,
                      arena.allocateFrom(ValueLayout.JAVA_BYTE, to.array()),
                      to.capacity());
      return (int) function("close", number).invoke(socket) == 0 && sent > 0;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
  }

  private String parameter(String name) throws Exception {
    return node.host.run("cat /proc/sys/net/ipv6/conf/" + name);
  }

  @Test
  void advertisedRoutesStayAndLeavingRestoresEverything() throws Exception {
    advertiseUntilRouted("eth0");
    String before = node.host.run(SETTINGS);
    node.align(MeshSwarm.publishing(List.of(), Map.of()));
    assertThat(parameter("all/forwarding")).isEqualTo("0");

    node.align(PUBLISHED);
    assertThat(parameter("all/forwarding")).isEqualTo("1");
    assertThat(parameter("default/forwarding")).as("Docker 28 and later need it").isEqualTo("1");
    assertThat(routes()).contains("dev eth0");
    assertThat(parameter("docker_gwbridge/accept_ra")).isEqualTo("1");
    node.host.run("ip -6 route flush default");
    advertiseUntilRouted("eth0");

    router.run("ip link add later up master lan type veth peer eth1 netns " + node.host.pid());
    node.host.run("ip link set eth1 up");
    advertiseUntilRouted("eth1");
    node.align(PUBLISHED);
    node.host.run("ip link del eth1");

    node.leave();
    assertThat(node.host.run(SETTINGS)).isEqualTo(before);
    assertThat(routes()).contains("dev eth0");
  }

  /** Returns whether the node forwards a datagram from the router to its second uplink. */
  private boolean forwardsBetweenUplinks() throws Exception {
    node.host.run(
        """
        ip6tables -P FORWARD ACCEPT
        ip link add eth1 up type veth peer end1; ip link set end1 up
        ip addr add 2001:db8:1::1/64 dev eth1 nodad
        nft -f - <<'END'
        table ip6 count {
        chain early { type filter hook forward priority -100; udp dport 9 counter; }
        chain late { type filter hook forward priority 100; udp dport 9 counter; }
        }
        END
        """);
    node.align(PUBLISHED);
    router.run("ip route add 2001:db8:1::/64 via 2001:db8::1");
    try (DatagramSocket socket = router.call(DatagramSocket::new)) {
      InetAddress behind = InetAddress.ofLiteral("2001:db8:1::2");
      await()
          .until(
              () -> {
                socket.send(new DatagramPacket(new byte[1], 1, behind, 9));
                return hasCounted("early");
              });
    }
    return hasCounted("late");
  }

  private boolean hasCounted(String chain) throws Exception {
    return !node.host.run("nft list chain ip6 count " + chain).contains("packets 0 ");
  }

  @Test
  void aHostDoesNotBecomeARouter() throws Exception {
    assertThat(forwardsBetweenUplinks()).isFalse();
  }

  @Test
  void aRouterStaysOne() throws Exception {
    node.host.run("echo 1 > /proc/sys/net/ipv6/conf/all/forwarding");
    assertThat(forwardsBetweenUplinks()).isTrue();
    assertThat(parameter("eth0/accept_ra")).isEqualTo("1");
    node.leave();
    assertThat(parameter("all/forwarding")).isEqualTo("1");
  }

  @Test
  void forwardingStaysForANetworkOfTheEngine() throws Exception {
    node.align(PUBLISHED);
    node.host.run("ip link add docker0 up type bridge; ip addr add fd01::1/64 dev docker0 nodad");
    node.leave();
    assertThat(parameter("all/forwarding")).isEqualTo("1");
    assertThat(parameter("eth0/accept_ra")).isEqualTo("2");
  }
}
