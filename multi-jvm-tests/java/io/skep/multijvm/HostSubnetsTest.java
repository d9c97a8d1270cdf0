package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The subnets of overlay networks keep clear of what real hosts and engines use. */
@EngineTest
@Tag("exhaustive")
final class HostSubnetsTest {
  private static final String CHOSEN =
      """
      {"Name": "chosen", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "10.0.1.0/25"}]}}
      """;

  @Test
  void newSubnetsAvoidRoutesAndOthersAreWarnedOf() throws IOException {
    try (EngineHost host = EngineHost.start("lan");
        SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli docker = daemon.docker();
      ip(host, "addr add 10.0.1.11/24 dev eth0");
      ip(host, "route add 10.0.0.0/24 dev eth0 table 52");
      host.docker().ok("network", "create", "--subnet", "10.0.3.0/24", "own");
      docker.ok("swarm", "init", "--advertise-addr", "10.0.1.11");
      docker.ok("network", "create", "-d", "overlay", "back");
      String subnet = "{{(index .IPAM.Config 0).Subnet}}";
      assertThat(docker.lines("network", "inspect", "-f", subnet, "ingress", "back"))
          .containsExactly("10.0.2.0/24", "10.0.4.0/24");

      Api api = new Api(daemon.uri());
      assertThat(api.send("POST", "/networks/create", CHOSEN).json().path("Warning").asText())
          .contains("overlaps the route to 10.0.1.0/24 through eth0 on lan");
      assertThat(docker.ok("node", "inspect", "self")).doesNotContain("10.0.1.0/24");

      ip(host, "route add 10.0.4.0/22 dev eth0");
      String later = "network back overlaps the route to 10.0.4.0/22 through eth0 on lan";
      await().until(() -> daemon.log().contains(later));
      assertThat(daemon.skep("explain", "network", "back").out()).contains(later);
    }
  }

  private static void ip(EngineHost host, String words) {
    Ran.of(host.inside(List.of(("ip " + words).split(" ")))).orThrow();
  }
}
