package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.node.NodeCommand.DescribeNode;
import io.skep.model.NodeId;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.node.HostRoute;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameCodec;
import io.skep.state.SubnetOverlap;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On hosts in 10.0.1.0/24, the first overlay network got the subnet of their LAN. */
final class RoutedSubnetsTest {
  private final FedSwarm swarm = new FedSwarm("n1", "n2");

  /** Each is a subnet behind "link=", "via=" or "engine=". */
  private static List<HostRoute> routes(String text) {
    return Stream.of(text.split(" "))
        .map(each -> each.split("="))
        .map(
            each ->
                each[0].equals("engine")
                    ? HostRoute.forEngineNetwork(each[1])
                    : new HostRoute(each[1], "eth0", each[0].equals("link")))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "link=192.168.0.0/24 via=fd00::/8 via=nonsense, 10.0.1.0/24",
    "link=10.0.1.0/24, 10.0.2.0/24",
    "via=10.0.1.77/32 engine=10.0.2.128/25 link=10.0.4.0/24, 10.0.3.0/24",
    "link=10.0.5.0/24 via=10.0.0.0/16 via=10.0.0.0/20 via=10.1.0.0/23, 10.1.2.0/24",
    "via=10.0.0.0/8 link=10.0.1.0/24 via=10.0.2.0/24, 10.0.3.0/24",
    "via=10.0.0.0/9 via=10.128.0.0/9 link=10.0.1.0/24, 10.0.2.0/24",
    "link=10.0.0.0/8 via=10.0.1.0/24 engine=10.0.2.0/24, 10.0.3.0/24",
    "link=10.0.0.0/9 link=10.128.0.0/9 engine=10.0.1.0/24, 10.0.2.0/24",
    "engine=10.0.0.0/8, 10.0.1.0/24",
  })
  void aNewSubnetAvoidsRoutesAsFarAsThePoolAllows(String routes, String subnet) {
    var addresses = swarm.view().shared().addresses();
    var got = addresses.allocate(FedSwarm.overlaySpec("back", null), null, routes(routes));
    assertThat(got.orElseThrow().pools()).extracting(IpamPool::subnet).containsExactly(subnet);
  }

  private void describe(String node, String name, String routes) {
    NodeDescription host = new NodeDescription(name, null, null, null, null);
    swarm.in(world -> world.node(node, new DescribeNode(host.withRoutes(routes(routes)))));
  }

  private void create(String name, String subnet) {
    var spec = FedSwarm.overlaySpec(name, List.of(new IpamPool(subnet, null, null, null)));
    var got = swarm.view().shared().addresses().allocate(spec, null, List.of()).orElseThrow();
    swarm.network(name, new NetworkCreated(spec, got));
  }

  private List<String> logged(Runnable change) {
    swarm.send();
    SwarmView before = swarm.view();
    change.run();
    return OverlapWarnings.warnings(before, swarm.view(), swarm.unsent());
  }

  @Test
  void aChosenSubnetThatOverlapsIsWarnedOf() {
    describe("n1", "one", "link=10.7.0.0/16 engine=fd00:1::/64");
    describe("n2", "two\033", "link=10.7.0.0/16");
    assertThat(logged(() -> create("apart", "10.8.0.0/24"))).isEmpty();
    assertThat(logged(() -> create("lan", "10.7.1.0/24")))
        .containsExactly(
            "subnet 10.7.1.0/24 of network lan overlaps the route to 10.7.0.0/16 through eth0 on"
                + " one, two?, so its containers cannot reach the machines at the shared"
                + " addresses");
    assertThat(logged(() -> create("six", "fd00::/16")))
        .containsExactly(
            "subnet fd00::/16 of network six overlaps the engine's network fd00:1::/64 on one, so"
                + " no container can join it there");
  }

  @Test
  void aLaterRouteIsWarnedOfOnceAndNotForIngress() {
    swarm.overlay("back");
    assertThat(logged(() -> describe("n2", "two", "via=10.0.0.0/8"))).hasSize(1);
    assertThat(logged(() -> describe("n2", "two", "via=10.0.0.0/8 link=192.0.2.0/24"))).isEmpty();
    assertThat(SubnetOverlap.all(swarm.view()))
        .extracting(SubnetOverlap::network)
        .containsExactly("back");
  }

  @Test
  void routesReachTheManagers() {
    describe("n1", "one", "link=10.7.0.0/16 via=10.8.0.0/16 engine=fd00:1::/64");
    Frame frame =
        new Frame.Describe(swarm.view().node(new NodeId("n1")).orElseThrow().value().description());
    assertThat(FrameCodec.decode(FrameCodec.encode(frame))).contains(frame);
  }
}
