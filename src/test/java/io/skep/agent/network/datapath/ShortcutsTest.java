package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.OverlayNames;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real frames between a container and another node, with a veth pair in place of VXLAN. */
@EngineTest
final class ShortcutsTest {
  private static final OverlayNetwork BACK =
      new OverlayNetwork(
          "back",
          "back",
          4096,
          List.of(new IpamPool("10.0.1.0/24", null, "10.0.1.1", Map.of())),
          false,
          false,
          Map.of());

  private final Shortcuts shortcuts = new Shortcuts();
  private BareHost host;
  private BareHost near;
  private BareHost far;

  @BeforeEach
  void start() throws Exception {
    host = new BareHost();
    near = new BareHost();
    far = new BareHost();
    host.run("ip link add ov4096 up type bridge");
    plug("vx4096", far, "10.0.1.6");
    plug("veth1", near, "10.0.1.5");
    align();
  }

  @AfterEach
  void end() throws IOException {
    for (BareHost each : List.of(host, near, far)) {
      each.close();
    }
  }

  private void plug(String port, BareHost other, String address) throws Exception {
    host.run(
        "ip link add %s up master ov4096 type veth peer name eth0 address %s netns %d"
            .formatted(port, OverlayNames.mac(address), other.pid()));
    other.run("ip addr add %s/24 dev eth0; ip link set eth0 up".formatted(address));
  }

  private boolean align() throws Exception {
    Gateways gateways = new Gateways(0, List.of(BACK));
    return host.call(() -> shortcuts.reconcile(gateways, Map.of("back", Set.of("10.0.1.5")), true));
  }

  private static void ping(BareHost from, String address, int times) throws Exception {
    assertThat(from.run("busybox ping -q -A -w 60 -c %d %s".formatted(times, address)))
        .contains(times + " packets received");
  }

  private int throughTheBridge() throws Exception {
    return Integer.parseInt(host.run("awk '/ov4096/ { print $11 }' /proc/self/net/dev"));
  }

  @Test
  void mostFramesBetweenNodesSkipTheBridge() throws Exception {
    ping(near, "10.0.1.6", 500);

    assertThat(throughTheBridge()).isBetween(1, 250);
  }

  @Test
  void whatTheKernelHasLearntIsNoChangeOfOthers() throws Exception {
    ping(near, "10.0.1.6", 5);
    shortcuts.markPossiblyChanged();
    assertThat(align()).isFalse();

    host.run("nft flush table netdev skep_overlays");
    shortcuts.markPossiblyChanged();
    assertThat(align()).isTrue();
  }

  @Test
  void aChangeIsFoundAndUndoneBeforeTheTableWasEverListed() throws Exception {
    String table = host.run("nft --terse list table netdev skep_overlays");
    host.run("nft flush table netdev skep_overlays");
    shortcuts.markPossiblyChanged();

    assertThat(align()).isTrue();
    assertThat(host.run("nft --terse list table netdev skep_overlays")).isEqualTo(table);
  }

  @Test
  void aContainerThatReturnsOnAnotherPortIsReachedWithoutNewRules() throws Exception {
    ping(far, "10.0.1.5", 5);
    host.run("ip link del veth1");
    plug("veth2", near, "10.0.1.5");

    assertThat(far.run("for i in $(seq 60); do busybox ping -c 1 -W 1 10.0.1.5 && break; done"))
        .contains("1 packets received");
  }

  @Test
  void theBridgeAloneDecidesWhereTheGatewayIs() throws Exception {
    far.run("ip link set eth0 address " + Gateways.mac(BACK));
    ping(far, "10.0.1.5", 500);

    assertThat(throughTheBridge()).isGreaterThanOrEqualTo(1_000);
  }
}
