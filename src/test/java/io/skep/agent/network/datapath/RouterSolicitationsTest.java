package io.skep.agent.network.datapath;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.HostIpv6;
import io.skep.testbed.EngineTest;
import org.junit.jupiter.api.Test;

/** A host after a reboot, at which the engine has turned forwarding on before the daemon ran. */
@EngineTest
final class RouterSolicitationsTest {
  @Test
  void theHostListensAgainAndAsksItsRouters() throws Exception {
    try (BareHost host = new BareHost();
        BareHost router = new BareHost()) {
      host.run(
          """
          cd /proc/sys/net/ipv6/conf; echo 1 > all/forwarding; echo 1 > default/accept_ra
          ip link add eth0 type veth peer name eth0 netns %d
          ip addr add fe80::5/64 dev eth0 nodad; ip link set eth0 up
          """
              .formatted(router.pid()));
      router.run(
          """
          cd /proc/sys/net/ipv6/conf; echo 1 > all/forwarding; ip link set eth0 up
          nft 'table ip6 t { chain c { type filter hook input priority 0;
            icmpv6 type nd-router-solicit ip6 hoplimit 255 counter; }; }'
          """);
      await()
          .until(
              () ->
                  host.run("ip -6 route show table local").contains("ff00::/8 dev eth0")
                      && router.run("ip -6 route").contains("fe80::/64"));

      host.call(
          () -> {
            RouterSolicitations.restoreRoutes();
            return true;
          });

      assertThat(host.run("cat /proc/sys/net/ipv6/conf/eth0/accept_ra")).isEqualTo("2");
      assertThat(host.call(HostIpv6::wasForwardingOff)).isTrue();
      await().until(() -> !router.run("nft list ruleset").contains("packets 0 "));
    }
  }
}
