package io.skep.diagnosis.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.diagnosis.network.PathResults.BlockedPort;
import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestion.ReadHost;
import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameCodec;
import io.skep.protocol.HostReport;
import io.skep.protocol.HostReport.Blocked;
import io.skep.protocol.HostReport.ClosedPort;
import io.skep.protocol.HostReport.OldNetwork;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.state.World;
import io.skep.testdata.Specs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What managers ask nodes about their hosts, and what they make of the answers. */
final class HostCheckTest {
  private static final HostReport WELL =
      new HostReport("", List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

  private final World world = new World();
  private final Map<String, AgentQuestion> asked = new HashMap<>();

  private Peer join(int number, Release release) {
    NodeDescription host =
        new NodeDescription("host" + number, null, null, null, null, null, null, release);
    NodeStatus ready = new NodeStatus(NodeState.READY, null, "192.0.2." + number);
    world.node("n" + number, new JoinNode(Specs.node("active"), host, ready, null));
    return NetworkFeed.peer(world.view(), new NodeId("n" + number)).orElseThrow();
  }

  /** Questions and answers pass the wire. Nodes without an answer here are silent. */
  private NetworkReport check(Map<String, AgentAnswer> answers, BlockedPort... closed) {
    List<NetworkFault> faults = List.of(closed).stream().map(BlockedPort::fault).toList();
    return check(answers, new PathCheck.Findings(faults, List.of(closed), List.of()));
  }

  private NetworkReport check(Map<String, AgentAnswer> answers, PathCheck.Findings found) {
    return HostCheck.of(
        world.view(),
        found,
        (node, question, limit) -> {
          asked.put(node.value(), ((Frame.Ask) sent(new Frame.Ask(1, question))).question());
          return CompletableFuture.completedFuture(
              Optional.ofNullable(answers.get(node.value()))
                  .map(answer -> ((Frame.Answer) sent(new Frame.Answer(1, answer))).answer()));
        });
  }

  private static Frame sent(Frame frame) {
    return FrameCodec.decode(FrameCodec.encode(frame)).orElseThrow();
  }

  @Test
  void aNodeThatIsBeingPromotedIsNeitherProbedNorBlamed() {
    NodeStatus promoted = new NodeStatus(NodeState.UNKNOWN, NodeStatus.PROMOTED, "192.0.2.1");
    world.node("n1", new JoinNode(Specs.node("active"), null, promoted, null));
    assertThat(world.view().nodes()).hasSize(1);
    assertThat(new NodeFaults(world.view()).probeableNodes()).isEmpty();
    assertThat(new NodeFaults(world.view()).nodeFaults()).isEmpty();
  }

  @Test
  void nodesOfEarlierReleasesAreNamedAndNotAsked() {
    join(1, Release.CURRENT);
    join(2, Release.V0_2);
    join(3, Release.CURRENT);
    NetworkReport report = check(Map.of("n1", WELL));
    assertThat(asked).containsOnlyKeys("n1", "n3");
    assertThat(report.faults()).isEmpty();
    assertThat(report.unchecked())
        .extracting(each -> each.from() + " " + each.problem())
        .containsExactly(
            "host2 is not upgraded yet (Skep 0.2.0), so its host was not checked",
            "host3 its host was not checked: it does not answer");
  }

  @Test
  void allThatAHostReportsIsAFaultOnOneLine() {
    join(1, Release.CURRENT);
    List<Blocked> blocked = List.of(new Blocked("ufw stops it", "ufw allow 1"));
    HostReport said =
        new HostReport(
            "nft:\n\u001b[2Jfails",
            List.of("22/tcp"),
            blocked,
            List.of(),
            List.of(),
            List.of(),
            List.of());
    List<NetworkFault> faults = check(Map.of("n1", said)).faults();
    assertThat(faults)
        .extracting(NetworkFault::problem)
        .containsExactly(
            "cannot apply its network settings, so new tasks wait: nft: [2Jfails",
            "another program holds the published port 22/tcp",
            "ufw stops it");
    assertThat(faults.getLast().remedy()).isEqualTo("on host1: ufw allow 1");
  }

  @Test
  void aClosedPortGetsTheCommandOfTheHostThatClosesIt() {
    Peer one = join(1, Release.CURRENT);
    Peer two = join(2, Release.CURRENT);
    Sender sender = new Sender("192.0.2.1", 4789);
    HostReport said =
        new HostReport(
            "",
            List.of(),
            List.of(),
            List.of(new ClosedPort(sender, "ufw allow 4789")),
            List.of(),
            List.of(),
            List.of());
    NetworkReport report =
        check(
            Map.of("n1", WELL, "n2", said),
            new BlockedPort(one, two, 4789),
            new BlockedPort(two, one, 4789));
    assertThat(asked.get("n2")).isEqualTo(new ReadHost("192.0.2.2", List.of(sender)));
    assertThat(report.faults())
        .extracting(NetworkFault::remedy)
        .containsExactly(
            "on host2: ufw allow 4789",
            "let UDP packets from 192.0.2.2 to 192.0.2.1 port 4789 pass every firewall");
  }

  @Test
  void theOldLayoutIsNoFaultAndHasTheCommandsThatMoveIt() {
    join(1, Release.CURRENT);
    List<OldNetwork> old =
        List.of(
            new OldNetwork("back", List.of("web.1"), List.of()),
            new OldNetwork("a;b", List.of(), List.of("shell")));
    NetworkReport report =
        check(
            Map.of(
                "n1",
                new HostReport("", List.of(), List.of(), List.of(), List.of(), old, List.of())));
    assertThat(report.faults()).isEmpty();
    assertThat(report.hostGateways())
        .containsExactly(
            new NetworkFault(
                "host1",
                "",
                "network back has the old layout; tasks: web.1",
                "docker node update --availability drain n1; wait until its tasks have stopped; docker node update --availability active n1"),
            new NetworkFault(
                "host1",
                "",
                "network a;b has the old layout; plain containers: shell",
                "on host1: docker network disconnect 'a;b' shell && docker network connect 'a;b' shell"));
  }

  @Test
  void aBrokenWayIsAFaultUnlessAFirewallExplainsIt() {
    Peer one = join(1, Release.CURRENT);
    Peer two = join(2, Release.CURRENT);
    List<TaskPaths.BrokenPath> ways =
        Stream.of("80/tcp", "5432/tcp")
            .map(
                port ->
                    new TaskPaths.BrokenPath(
                        one, two, port, new NetworkFault("host1", "host2", port, "")))
            .toList();
    PathCheck.Findings found = new PathCheck.Findings(List.of(), List.of(), ways);
    HostReport restricting =
        new HostReport(
            "", List.of(), List.of(), List.of(), List.of(), List.of(), List.of("5432/tcp"));
    List<Blocked> blocked = List.of(new Blocked("ufw stops it", "ufw allow 1"));
    HostReport blocking =
        new HostReport("", List.of(), blocked, List.of(), List.of(), List.of(), List.of());

    assertThat(check(Map.of("n1", WELL, "n2", restricting), found).faults())
        .extracting(NetworkFault::problem)
        .containsExactly("80/tcp");
    assertThat(check(Map.of("n1", blocking, "n2", WELL), found).faults())
        .extracting(NetworkFault::problem)
        .containsExactly("ufw stops it");
  }
}
