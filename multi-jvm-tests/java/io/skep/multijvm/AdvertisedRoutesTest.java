package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A host that has its IPv6 route from a router keeps it, though the engine sees an IPv6 overlay.
 */
@EngineTest
@Tag("exhaustive")
final class AdvertisedRoutesTest {

  /** Advertises on its own only at its start, and after ten minutes. */
  private static final String ROUTER =
      """
      echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
      ip addr add 2001:db8:7::1/64 dev eth0 nodad
      dnsmasq --conf-file=/dev/null --pid-file= --port=0 --interface=eth0 --enable-ra \\
        --dhcp-range=2001:db8:7::,ra-only --ra-param=eth0,600,1800
      """;

  private static final String SETTINGS =
      "cd /proc/sys/net/ipv6/conf; grep . all/forwarding eth0/forwarding eth0/accept_ra";

  private static void awaitRoute(Swarm swarm) {
    await().until(() -> swarm.run(0, "ip -6 route show default").out().contains("proto ra"));
  }

  @Test
  void theRouteOutlastsARebootAndLeavingRestoresTheHost() {
    try (Swarm swarm = Swarm.start("ra", 1);
        EngineHost router = EngineHost.start("router", swarm.lan(), "", 0)) {
      assertThat(Ran.of(router.inside(List.of("sh", "-ec", ROUTER))).err()).isEmpty();
      awaitRoute(swarm);
      String before = swarm.run(0, SETTINGS).out();
      String policy = swarm.run(0, "ip6tables -S FORWARD | head -1").out();

      DockerCli docker = swarm.docker(0);
      docker.ok(
          "network create -d overlay --attachable --ipv6 --subnet fd00:6::/64 six".split(" "));
      docker.ok("run -d --name plain --restart always --network six busybox sleep 999".split(" "));
      assertThat(swarm.run(0, "ip -6 route show default").out()).contains("proto ra");
      assertThat(swarm.run(0, "ip6tables -S FORWARD | head -1").out()).isEqualTo(policy);

      swarm.host(0).powerOff();
      swarm.host(0).powerOn();
      swarm.daemon(0).restart();
      await().until(() -> swarm.run(0, SETTINGS).out().contains("accept_ra:2"));
      awaitRoute(swarm);

      swarm.docker(0).ok("swarm", "leave", "--force");
      await().untilAsserted(() -> assertThat(swarm.run(0, SETTINGS).out()).isEqualTo(before));
      awaitRoute(swarm);
    }
  }
}
