package io.skep.agent.network.datapath;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.netlink.Links;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.testbed.EngineTest;
import io.skep.testbed.NetworkNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes real settings, into one network namespace for the node and another for a container. */
@EngineTest
final class KernelReconcilerTest {
  private static final Peer SELF = new Peer("n1", "n1", "192.0.2.1", 1, false, "");
  private static final Peer OTHER = new Peer("n2", "n2", "192.0.2.2", 2, false, "");

  private Process node;
  private Process container;
  private @Nullable DesiredNetworks before;
  private final KernelReconciler settings = new KernelReconciler();

  @BeforeEach
  void start() throws Exception {
    node = namespace();
    container = namespace();
    inNode(
        () ->
            Shell.run(
                "ip link set lo up; ip link add ov4096 type bridge; ip link set ov4096 up;"
                    + " iptables -N DOCKER-USER; ip6tables -N DOCKER-USER"));
  }

  @AfterEach
  void end() {
    node.destroyForcibly();
    container.destroyForcibly();
  }

  private static Process namespace() throws Exception {
    Path own = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
    Process process = new ProcessBuilder("unshare", "--net", "sleep", "1000").start();
    Path its = Path.of("/proc/" + process.pid() + "/ns/net");
    await().until(() -> !Files.readSymbolicLink(its).equals(own));
    return process;
  }

  private <T> T inNode(Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    new NetworkNamespace(Path.of("/proc/" + node.pid() + "/ns/net")).thread("node", task).start();
    return task.get();
  }

  /** Two tasks on the other node, one of them ready or both. */
  private DesiredNetworks wanted(boolean both) {
    OverlayNetwork network =
        new OverlayNetwork(
            "back",
            "back",
            4096,
            List.of(new IpamPool("10.0.1.0/24", null, "10.0.1.1", Map.of())),
            false,
            false,
            Map.of());
    ServiceEndpoint service =
        new ServiceEndpoint(
            "s",
            "web",
            Map.of("back", "10.0.1.2"),
            Map.of("back", List.of()),
            List.of(new PortConfig(null, "tcp", 80, 8080, "ingress")),
            false);
    NetworkState state =
        NetworkState.NONE.with(
            new NetworkUpdate(
                1,
                true,
                false,
                4789,
                List.of(SELF, OTHER),
                List.of(network),
                List.of(service),
                List.of(task("t1", "10.0.1.11", true), task("t2", "10.0.1.12", both)),
                List.of()));
    NetworkedContainer client =
        new NetworkedContainer(
            "c",
            "c",
            "",
            container.pid(),
            Map.of("back", "10.0.1.5"),
            Map.of(),
            Map.of("10.0.1.5", "02:42:0a:00:01:05"),
            Set.of("10.0.1.5"),
            true,
            List.of(),
            Map.of(),
            "",
            List.of(),
            List.of());
    return DesiredNetworks.of(
        new Endpoints(state),
        SELF,
        "",
        new NodeLayout(List.of(network), Gateways.NONE, Links.NONE),
        List.of(client),
        Map.of(),
        port -> true);
  }

  private static TaskEndpoint task(String id, String address, boolean ready) {
    return new TaskEndpoint(id, id, List.of(), "s", "n2", Map.of("back", address), ready);
  }

  /** Returns the differences that there were. */
  private List<String> align(DesiredNetworks wanted, boolean read) throws Exception {
    List<String> differences =
        inNode(
            () ->
                settings.reconcile(wanted, before, new TunnelKeys("", "", "no keys"), 4789, read));
    before = wanted;
    return differences;
  }

  private String nft(Process in) throws InterruptedException {
    return Shell.run("nsenter --net=/proc/" + in.pid() + "/ns/net nft list ruleset").text();
  }

  @Test
  void aChangeIsWrittenAtOnceAndNothingElseIs() throws Exception {
    align(wanted(false), false);
    assertThat(align(wanted(false), false)).isEmpty();
    assertThat(nft(container)).contains("10.0.1.11").doesNotContain("10.0.1.12");
    assertThat(align(wanted(true), false)).hasSize(2); // The mesh has it too.
    assertThat(nft(container)).contains("10.0.1.11", "10.0.1.12");
  }

  @Test
  void whatSomebodyChangesComesBackOnce() throws Exception {
    align(wanted(true), false);
    assertThat(align(wanted(true), true)).isEmpty();
    for (String sabotage :
        List.of(
            "nft delete table inet skep",
            "nft flush chain inet skep all_tcp_8080",
            "ip link del vxm",
            "ip link del vx4096",
            "ip link set vx4096 down",
            "ip neigh flush dev vx4096 nud permanent",
            "bridge fdb del 02:42:0a:00:01:0b dev vx4096 self",
            "bridge fdb del 02:42:0a:00:01:0b dev vx4096 master",
            "bridge fdb replace 02:42:0a:00:01:0b dev vx4096 dst 192.0.2.99 self",
            "ip link set vx4096 mtu 1300",
            "ip addr flush dev vxm",
            "ip rule del pref 100",
            "ip route flush table 530002",
            "iptables -F; ip6tables -F",
            "nsenter --net=/proc/" + container.pid() + "/ns/net nft flush table inet skep")) {
      inNode(() -> Shell.run(sabotage));
      assertThat(align(wanted(true), true)).as(sabotage).isNotEmpty();
      assertThat(align(wanted(true), true)).as("after " + sabotage).isEmpty();
      assertThat(nft(node)).as(sabotage).contains("all_tcp_8080");
    }
  }

  /** The engine changes rules all the time. The table stays, and nobody is told. */
  @Test
  void tablesOfOthersDoNotMatter() throws Exception {
    align(wanted(true), false);
    Callable<String> withHandles = () -> Shell.run("nft -a list table inet skep").text();
    String written = inNode(withHandles);
    inNode(() -> Shell.run("nft add table ip other"));
    assertThat(align(wanted(true), false)).isEmpty();
    assertThat(inNode(withHandles)).contains("handle").isEqualTo(written);
    assertThat(align(wanted(true), true)).isEmpty();
    inNode(() -> Shell.run("nft delete table ip other"));
    assertThat(align(wanted(true), false)).isEmpty();
  }

  @Test
  void nothingIsLeftInTheEnd() throws Exception {
    align(wanted(true), false);
    align(DesiredNetworks.NONE, false);
    assertThat(nft(node)).doesNotContain("skep");
    String left = "ip -o link | grep vx; ip rule | grep fwmark; ip addr show lo | grep 169.254";
    assertThat(inNode(() -> Shell.run(left)).text()).isEmpty();
  }
}
