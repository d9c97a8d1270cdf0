package io.skep.agent.network;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import io.skep.agent.netlink.TcpSocket;
import io.skep.agent.network.datapath.BareHost;
import io.skep.agent.network.datapath.KernelMonitor;
import io.skep.agent.network.probe.HostDevices;
import io.skep.agent.routes.HostRoutes;
import io.skep.model.spec.node.HostRoute;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ip} has made is read by netlink, and the kernel's refusals are told in its words. */
@EngineTest
final class NetlinkTest {
  private BareHost host;

  @BeforeEach
  void start() throws Exception {
    host = new BareHost();
    host.run("ip link add eth0 up type veth peer name end; ip link set end up");
    host.run("ip addr add 192.0.2.1/24 dev eth0");
  }

  @AfterEach
  void end() throws IOException {
    host.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void aRequestIsOpenUntilItIsAnswered(String address) throws Exception {
    var at = new InetSocketAddress(InetAddress.ofLiteral(address), 40_080);
    var family = address.contains(":") ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
    var soon = await();
    try (var server = host.call(() -> ServerSocketChannel.open(family).bind(at));
        var client = host.call(() -> SocketChannel.open(at));
        var served = server.accept()) {
      soon.until(() -> OpenRequests.count(TcpSocket.read(host.pid())) == 0);

      client.write(ByteBuffer.allocate(80));
      served.read(ByteBuffer.allocate(80));
      soon.until(
          () ->
              OpenRequests.countActiveWithin(TcpSocket.read(host.pid()), Duration.ofMillis(50))
                  == 0);
      assertThat(OpenRequests.count(TcpSocket.read(host.pid()))).isOne();

      served.write(ByteBuffer.allocate(70));
      soon.until(() -> OpenRequests.count(TcpSocket.read(host.pid())) == 0);
      assertThat(TcpSocket.read(host.pid()))
          .filteredOn(each -> each.port() == at.getPort() && !each.listening())
          .map(each -> List.of(each.received().bytes(), each.sent().bytes()))
          .containsExactly(List.of(80L, 70L));
    }
  }

  @Test
  void routesAreFoundInAllTablesAndWithSeveralPaths() throws Exception {
    host.run(
        """
        ip route add 10.8.0.0/16 dev eth0 table 51820
        ip route add 10.4.0.0/14 nexthop via 192.0.2.2 nexthop via 192.0.2.3
        ip route add default via 192.0.2.9
        ip route add blackhole 10.5.0.0/16
        ip route add 2001:db8:1::/64 dev eth0
        """);

    assertThat(host.call(() -> new HostRoutes().read(MissingNode::getInstance)))
        .containsExactlyInAnyOrder(
            new HostRoute("192.0.2.0/24", "eth0", true),
            new HostRoute("10.8.0.0/16", "eth0", false),
            new HostRoute("10.4.0.0/14", "eth0", false),
            new HostRoute("2001:db8:1::/64", "eth0", false));
    HostDevices devices = host.call(HostDevices::read);
    assertThat(devices.uplink()).isEqualTo("eth0");
    assertThat(devices.named("eth0"))
        .contains(new HostDevices.Device("eth0", true, List.of("192.0.2.1/24")));
  }

  @Test
  void aRefusalHasTheKernelsReason() throws Exception {
    host.run("ip link add theirs type vxlan id 4097 dstport 4789 nolearning");
    try (Netlink kernel = Netlink.open(host.pid(), Netlink.NETLINK_ROUTE)) {
      NetlinkRequest same =
          LinkChanges.addVxlan(new NewLink("vx4097"), new Links.Vxlan(4097, 4789, ""), false);

      assertThatThrownBy(() -> kernel.change(same)).hasMessageContaining("VNI already exists");
    }
  }

  @Test
  void theMonitorHearsOfThisNodesDevicesAndOfRules() throws Exception {
    host.run("ip link add vx4097 up type vxlan id 4097 dstport 4789");
    Semaphore changes = new Semaphore(0);
    try (KernelMonitor _ = host.call(() -> KernelMonitor.start(changes::release))) {
      for (String change :
          List.of(
              ":",
              "ip neigh add 10.0.1.5 lladdr 02:42:0a:00:01:05 dev vx4097 nud permanent",
              "bridge fdb add 02:42:0a:00:01:05 dev vx4097 dst 192.0.2.2",
              "ip route add 10.0.1.0/24 dev vx4097 table 7",
              "ip rule add pref 7 lookup 7",
              "echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter; echo 2 > /proc/sys/net/ipv4/conf/all/rp_filter",
              "nft add table inet other",
              "ip link del vx4097")) {
        host.run(change);

        assertThat(changes.tryAcquire(1, TimeUnit.MINUTES)).as(change).isTrue();
        changes.drainPermits();
      }
    }
  }
}
