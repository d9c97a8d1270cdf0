package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is broken between hosts is named, in a swarm without any service or network. */
@EngineTest
@Tag("exhaustive")
final class NetworkFaultsTest {

  private static Swarm swarm;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("path", 3);
    await().until(() -> check().exit() == 0);
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @AfterEach
  void heal() {
    swarm.run(1, "nft delete table inet broken");
  }

  private static Ran check() {
    return swarm.daemon(0).skep("net", "check");
  }

  /** Drops packets that arrive at the second host, before any other rule sees them. */
  private static void drop(String which) {
    drop(4789, which);
  }

  private static void drop(int port, String which) {
    String chain = "chain c { type filter hook prerouting priority -400; udp dport " + port + " ";
    Ran ran = swarm.run(1, "nft 'table inet broken { " + chain + which + " drop; }; }'");
    assertThat(ran.err()).isEmpty();
  }

  private static String row(int from, int to, String problem) {
    return "path%d +path%d +%s .*".formatted(from, to, problem);
  }

  @Test
  void aPortClosedInOneDirectionIsNamed() {
    drop("ip saddr " + swarm.host(0).address());
    Ran said = check();
    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.out().lines().skip(1))
        .singleElement()
        .asString()
        .matches(row(0, 1, "UDP port 4789 is closed"));
  }

  /** It is found without the tunnel that uses this port, and while there is one. */
  @Test
  void aPortClosedForEncryptedNetworksIsNamedOnceThereIsOne() {
    drop(4790, "ip saddr " + swarm.host(0).address());
    assertThat(check().exit()).isZero();
    swarm.docker(0).ok("network", "create", "-d", "overlay", "--opt", "encrypted", "sealed");
    try {
      assertOnlyTheEncryptedPortIsNamed();
      String service = "service create -q --detach --name sealed --network sealed --mode global";
      swarm.docker(0).ok((service + " busybox sleep 1000").split(" "));
      await().until(() -> swarm.run(1, "wg show skepwg peers").out().contains("="));
      assertOnlyTheEncryptedPortIsNamed();
      heal();
      assertThat(check().exit()).isZero();
    } finally {
      swarm.docker(0).run("service", "rm", "sealed");
      await().until(() -> swarm.docker(0).run("network", "rm", "sealed").exit() == 0);
    }
  }

  private static void assertOnlyTheEncryptedPortIsNamed() {
    assertThat(check().out().lines().skip(1))
        .singleElement()
        .asString()
        .matches(row(0, 1, "UDP port 4790 is closed"));
  }

  @Test
  void aNodeThatCannotEncryptIsNamedOnceThereIsAnEncryptedNetwork() {
    assertThat(swarm.run(1, "mount --bind /dev/null /usr/bin/wg").err()).isEmpty();
    try {
      restartSecond();
      swarm.docker(0).ok("network", "create", "-d", "overlay", "--opt", "encrypted", "sealed");
      assertThat(check().out().lines().skip(1))
          .singleElement()
          .asString()
          .startsWith("path1")
          .contains("this node lacks the program wg");
    } finally {
      swarm.docker(0).run("network", "rm", "sealed");
      swarm.run(1, "umount /usr/bin/wg");
      restartSecond();
    }
  }

  private static void restartSecond() {
    swarm.daemon(1).stop();
    swarm.daemon(1).restart();
    await().until(() -> check().exit() == 0);
  }

  /** The packets that VXLAN makes are 50 bytes longer than those of containers. */
  @Test
  void theLargestPacketThatPassesIsMeasured() {
    drop("meta length > 1400");
    assertThat(check().out().lines().skip(1))
        .hasSize(2)
        .allMatch(line -> line.matches(row(0, 1, ".*").replace("path0", "path[02]")))
        .allMatch(line -> line.contains("--opt com.docker.network.driver.mtu=1400"));
  }

  /**
   * As with some network cards of VMware: only packets arrive whose checksums the kernel has
   * computed, which are those that it had to split.
   */
  @Test
  void wrongChecksumsAreNamedWithTheCommandThatHelps() {
    drop("@th,288,16 & 0x3fff == 0");
    assertThat(check().out().lines().skip(1))
        .hasSize(2)
        .anyMatch(line -> line.contains("on path0: ethtool -K eth0 tx-checksum-ip-generic off"));
  }

  /** The node removes the network after each task, and makes it anew for the next one. */
  @Test
  void aCrashLoopIsNotTakenForAChangeBySomebodyElse() {
    var docker = swarm.docker(0);
    docker.ok("network", "create", "-d", "overlay", "lonely");
    int known = swarm.daemon(0).log().length();
    String options = "--network lonely --constraint node.role==manager --restart-delay 2s";
    docker.ok(("service create -d --name crash " + options + " busybox sleep 1").split(" "));
    Set<String> tasks = new HashSet<>();
    await()
        .until(
            () -> tasks.addAll(docker.lines("service", "ps", "-q", "crash")) && tasks.size() > 10);
    String log = swarm.daemon(0).log().substring(known);
    docker.ok("service", "rm", "crash");
    assertThat(log).doesNotContain("repaired network settings");
  }

  @Test
  void aNodeThatJoinsWarnsInItsLog() {
    swarm.docker(2).ok("swarm", "leave");
    drop("ip saddr " + swarm.host(2).address());
    swarm.join(2);
    await().until(() -> swarm.daemon(2).log().contains("path2 -> path1: UDP port 4789 is closed"));
    String left =
        swarm.docker(0).ok("node", "ls", "-f", "name=path2", "--format", "{{.ID}} {{.Status}}");
    left.lines()
        .filter(line -> line.endsWith("Down"))
        .forEach(line -> swarm.docker(0).ok("node", "rm", line.split(" ")[0]));
  }
}
