package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.datapath.ConnectionTargets.FlushScope;
import io.skep.testbed.EngineTest;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Real entries, which {@code conntrack} writes and reads, in a network namespace of their own. */
@EngineTest
final class TrackedConnectionsTest {
  @Test
  void onlyTheChosenOnesAreForgottenInAnyZoneAndIpVersion() throws Exception {
    try (BareHost other = new BareHost()) {
      for (String entry :
          List.of(
              "-p udp -s 10.0.1.5 -d 10.0.1.7 --sport 1",
              "-p udp -s 10.0.1.5 -d 10.0.1.7 --sport 2 --orig-zone 3",
              "-p udp -s 10.0.1.5 -d 10.0.1.7 --sport 3 --zone 4",
              "-p udp -s fd00::5 -d fd00::7 --sport 4",
              "-p tcp -s 10.0.1.5 -d 10.0.1.7 --sport 5 --state SYN_SENT",
              "-p tcp -s 10.0.1.5 -d 10.0.1.7 --sport 6 --state ESTABLISHED -u SEEN_REPLY",
              "-p udp -s 10.0.1.5 -d 10.0.1.8 --sport 7")) {
        String said = other.run("conntrack -I -t 600 " + entry + " --dport 80 2>&1");
        assertThat(said).contains("1 flow entries have been created");
      }
      Set<InetAddress> silent =
          Set.of(InetAddress.ofLiteral("10.0.1.7"), InetAddress.ofLiteral("fd00::7"));

      TrackedConnections.flush(
          other.pid(),
          each -> silent.contains(each.server()) && FlushScope.UDP_AND_UNANSWERED.covers(each));

      assertThat(other.run("conntrack -L 2>/dev/null"))
          .hasLineCount(2)
          .contains("sport=6 ", "sport=7 ");
    }
  }
}
