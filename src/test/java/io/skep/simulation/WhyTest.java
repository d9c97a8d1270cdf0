package io.skep.simulation;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventHistory;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What the real planners write is enough to say why a task is where it is: whatever moved it, the
 * answer ends with the person who wanted the service. Ids and seconds are left out of the answers.
 */
final class WhyTest {
  private static final String CREATED = "root created web: image web:1 (revision 1)";

  private final SimulatedSwarm swarm = new SimulatedSwarm(Seeds.generator(5), 0);
  private final List<SimulatedNode> nodes = new ArrayList<>();

  @BeforeEach
  void threeNodes() {
    for (String name : List.of("n1", "n2", "n3")) {
      nodes.add(swarm.join(Specs.node("active", Map.of()), Specs.description(name, 8)));
    }
    swarm.run(Duration.ofSeconds(5));
  }

  @Test
  void aTaskThatLostItsNodeNamesTheNodeAndWhoCreatedTheService() {
    create(Specs.replicated("web", 3).image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    assertThat(why("task", "web.1")).hasSize(2).endsWith(CREATED);
    assertThat(why("service", "web")).containsExactly("service web:  3 of 3 tasks run", CREATED);

    SimulatedNode lost = nodeOfFirstTask();
    lost.powerOff();
    swarm.run(Duration.ofSeconds(20));
    assertThat(why("task", "web.1"))
        .hasSize(4)
        .endsWith("it replaced #, running on " + name(lost), down(lost), CREATED);
  }

  /** A restore also demotes the old managers, and that was once given as the cause. */
  @Test
  void aTaskThatARestoreHasMovedNamesTheRestore() {
    create(Specs.replicated("web", 1).image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    SimulatedNode old = nodeOfFirstTask();
    old.powerOff();
    Meta restore =
        new Meta(
            swarm.time().instant(), Principal.user("root", 0), Cause.command("r", "skep restore"));
    NodeStatus down =
        new NodeStatus(NodeState.DOWN, "the swarm was restored without this node", null);
    swarm.log().node(old.id(), new NodeCommand.SetNodeStatus(down), restore);
    long revision = swarm.view().node(old.id()).orElseThrow().value().revision();
    swarm
        .log()
        .node(
            old.id(),
            new NodeCommand.UpdateNode(Specs.node("active", Map.of("a", "b")), revision),
            restore);
    swarm.run(Duration.ofSeconds(10));

    assertThat(why("task", "web.1"))
        .anyMatch(line -> line.startsWith("root restored the swarm: node " + name(old)))
        .noneMatch(line -> line.contains("updated node"))
        .endsWith(CREATED);
  }

  @Test
  void anotherLeaderStillKnowsWhy() {
    create(Specs.replicated("web", 3).image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    SimulatedNode lost = nodeOfFirstTask();
    lost.powerOff();
    swarm.killLeader();
    swarm.run(Duration.ofSeconds(20));
    swarm.killLeader();
    swarm.run(Duration.ofSeconds(20));
    assertThat(why("task", "web.1"))
        .hasSize(4)
        .endsWith("it replaced #, running on " + name(lost), down(lost), CREATED);
  }

  @Test
  void aGlobalServiceMissesTheTaskOfANodeThatIsDownUntilItReturns() {
    create(Specs.global("web").image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    nodes.getFirst().powerOff();
    swarm.run(Duration.ofSeconds(20));
    assertThat(why("service", "web"))
        .containsExactly(
            "service web:  2 of 3 tasks run; web.n1 on n1: running, its node is down: heartbeat failure: silent for # s",
            down(nodes.getFirst()),
            CREATED);

    nodes.getFirst().powerOn();
    swarm.run(Duration.ofSeconds(30));
    assertThat(why("task", "web.n1"))
        .containsExactly(
            "web.n1 on n1: running", "node n1  down -> ready", down(nodes.getFirst()), CREATED);
    assertThat(why("node", "n1"))
        .containsExactly("node n1: ready", "node n1  down -> ready", down(nodes.getFirst()));
  }

  @Test
  void aDrainedNodeIsWhyItsTasksAreElsewhere() {
    create(Specs.replicated("web", 3).image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    SimulatedNode drained = nodeOfFirstTask();
    long revision = swarm.view().node(drained.id()).orElseThrow().value().revision();
    NodeCommand drain = new NodeCommand.UpdateNode(Specs.node("drain", Map.of()), revision);
    swarm.log().node(drained.id(), drain, swarm.user());
    NodeSpec labelled = Specs.node("drain", Map.of("note", "later"));
    swarm
        .log()
        .node(drained.id(), new NodeCommand.UpdateNode(labelled, revision + 1), swarm.user());
    swarm.run(Duration.ofSeconds(20));
    String name = name(drained);
    String updated = "root updated node " + name + ": availability active -> drain";
    assertThat(why("task", "web.1"))
        .hasSize(4)
        .endsWith("it replaced #, running on " + name, updated, CREATED);
    assertThat(why("node", name)).containsExactly("node " + name + ": ready, drain", updated);
  }

  @Test
  void aMovedTaskNamesWhoMadeItsSpecAndNotTheLastUpdate() {
    ServiceId id = create(Specs.replicated("web", 1).image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    ServiceSpec labelled = Specs.replicated("web", 1).image("web:1").build().withLabel("a", "b");
    swarm.log().service(id, new ServiceCommand.UpdateService(labelled, 1), swarm.user());
    swarm.run(Duration.ofSeconds(10));
    SimulatedNode lost = nodeOfFirstTask();
    lost.powerOff();
    swarm.run(Duration.ofSeconds(30));
    assertThat(why("task", "web.1")).hasSize(4).endsWith(down(lost), CREATED);
  }

  @Test
  void afterARollbackTheTaskNamesItTheFailureAndTheUpdate() {
    Specs web =
        Specs.replicated("web", 2)
            .image("web:1")
            .update(
                new UpdateConfig(
                    1, 0, "rollback", Duration.ofSeconds(5).toNanos(), 0, "stop-first"));
    ServiceId id = create(web);
    swarm.run(Duration.ofSeconds(10));
    swarm
        .log()
        .service(
            id, new ServiceCommand.UpdateService(web.image("crash:1").build(), 1), swarm.user());
    swarm.run(Duration.ofSeconds(60));
    assertThat(why("service", "web"))
        .startsWith("service web:  2 of 2 tasks run")
        .endsWith("root updated web: image web:1 -> crash:1 (revision 2)");
    for (String task : List.of("web.1", "web.2")) {
      assertThat(why("task", task))
          .anyMatch(line -> line.startsWith("orchestrator rolled back web: image crash:1 -> web:1"))
          .anyMatch(line -> line.contains("running -> failed  (task: non-zero exit (1))"))
          .endsWith("root updated web: image web:1 -> crash:1 (revision 2)");
    }
  }

  /** Each deploy of a stack repeats the specs of the services that it does not change. */
  @Test
  void anUpdateThatChangesNothingIsNotTheCause() {
    Specs web = Specs.replicated("web", 1).image("web:1");
    ServiceId id = create(web);
    swarm.run(Duration.ofSeconds(10));
    ServiceSpec second = web.image("web:2").build();
    for (long revision = 1; revision <= 3; revision++) {
      swarm.log().service(id, new ServiceCommand.UpdateService(second, revision), swarm.user());
      swarm.run(Duration.ofSeconds(30));
    }
    String change = "root updated web: image web:1 -> web:2 (revision 2)";
    assertThat(why("service", "web")).endsWith("root updated web: no change (revision 4)", change);

    for (int crash = 0; crash < 2; crash++) {
      nodeOfFirstTask().crashOne();
      swarm.run(Duration.ofSeconds(30));
      assertThat(why("task", "web.1"))
          .endsWith(change)
          .noneMatch(line -> line.contains("no change"));
    }
  }

  @Test
  void whoeverScalesACrashLoopHasNotCausedIt() {
    ServiceId id = create(Specs.replicated("web", 1).image("crash:1"));
    swarm.run(Duration.ofSeconds(30));
    ServiceSpec scaled = Specs.replicated("web", 2).image("crash:1").build();
    swarm.log().service(id, new ServiceCommand.UpdateService(scaled, 1), swarm.user());
    swarm.run(Duration.ofSeconds(30));
    assertThat(why("task", "web.2"))
        .endsWith(
            "root updated web: replicas 1 -> 2 (revision 2)",
            "root created web: image crash:1 (revision 1)");
  }

  @Test
  void aTaskThatWaitsForASilentNodeSaysSo() {
    create(Specs.replicated("web", 1).image("web:1"));
    await(
        () ->
            new DisplayNames(swarm.view())
                .newestTaskInSlot("web.1")
                .flatMap(swarm.view()::task)
                .filter(task -> task.value().nodeId() != null)
                .isPresent());
    nodeOfFirstTask().powerOff();
    await(() -> why("task", "web.1").getFirst().endsWith("its node does not answer"));
  }

  private void await(BooleanSupplier condition) {
    for (int step = 0; !condition.getAsBoolean(); step++) {
      assertThat(step).as("steps of 20 ms").isLessThan(1_000);
      swarm.run(Duration.ofMillis(20));
    }
  }

  @Test
  void whoeverRestartsACrashLoopHasNotCausedIt() {
    ServiceId id = create(Specs.replicated("web", 1).image("web:1"));
    swarm.run(Duration.ofSeconds(10));
    Specs bad = Specs.replicated("web", 1).image("crash:1");
    swarm.log().service(id, new ServiceCommand.UpdateService(bad.build(), 1), swarm.user());
    swarm.run(Duration.ofSeconds(40));
    swarm
        .log()
        .service(id, new ServiceCommand.UpdateService(bad.forced().build(), 2), swarm.user());
    swarm.run(Duration.ofSeconds(40));
    for (List<String> answer : List.of(why("task", "web.1"), why("service", "web"))) {
      assertThat(answer).endsWith("root updated web: image web:1 -> crash:1 (revision 2)");
    }
  }

  @Test
  void aTaskThatNoNodeCanTakeIsWhatItsServiceMisses() {
    create(Specs.replicated("web", 1).image("web:1").constraints("node.labels.x==1"));
    swarm.run(Duration.ofSeconds(10));
    assertThat(why("service", "web"))
        .containsExactly(
            "service web:  0 of 1 task runs; web.1: pending, no suitable node (scheduling"
                + " constraints not satisfied on 3 nodes)",
            CREATED);
  }

  @Test
  void aSlotThatLeftItsDataSaysWhereTheyAreAlsoAfterLaterRestarts() {
    ServiceSpec spec = Specs.replicated("web", 1).image("web:1").mounting(Specs.volume("data"));
    swarm
        .log()
        .service(
            new ServiceId(swarm.newId()), new ServiceCommand.CreateService(spec), swarm.user());
    swarm.run(Duration.ofSeconds(10));
    SimulatedNode lost = nodeOfFirstTask();
    lost.powerOff();
    swarm.run(Duration.ofMinutes(5));
    assertThat(why("service", "web").getFirst()).contains("waiting for " + name(lost) + " (down)");

    String words = "it starts without its data: volume data is on " + name(lost) + " (down)";
    for (int restart = 0; restart < 2; restart++) {
      swarm.run(Duration.ofSeconds(30));
      assertThat(why("task", "web.1")).anyMatch(line -> line.endsWith(words)).endsWith(CREATED);
      assertThat(why("service", "web")).anyMatch(line -> line.endsWith(words)).endsWith(CREATED);
      nodeOfFirstTask().crashOne();
    }
  }

  private SimulatedNode nodeOfFirstTask() {
    SwarmView view = swarm.view();
    TaskId task = new DisplayNames(view).newestTaskInSlot("web.1").orElseThrow();
    NodeId node = view.task(task).orElseThrow().value().nodeId();
    return nodes.stream().filter(each -> each.id().equals(node)).findFirst().orElseThrow();
  }

  private String name(SimulatedNode node) {
    return new DisplayNames(swarm.view()).node(node.id());
  }

  private String down(SimulatedNode node) {
    return "node " + name(node) + "  unknown -> down  (heartbeat failure: silent for # s)";
  }

  private ServiceId create(Specs specs) {
    ServiceId id = new ServiceId(swarm.newId());
    swarm.log().service(id, new ServiceCommand.CreateService(specs.build()), swarm.user());
    return id;
  }

  /** Returns the first line and the causes, as the command shows them. */
  private List<String> why(String kind, String name) {
    MemoryLog log = new MemoryLog();
    swarm.log().log().forEach(event -> log.write(event.persistenceId(), event.recorded()));
    EventHistory history = new EventHistory(log);
    SwarmView now = log.view().current();
    List<LoggedEvent> chain = new CauseChain(history).chain(now, kind, name);
    LongFunction<SwarmView> before = index -> history.viewBefore(log.view(), index);
    CauseReport report =
        kind.equals("service")
            ? CauseReport.ofService(now, chain, before, SecretMasking.ON)
            : CauseReport.of(now, chain, before, SecretMasking.ON);
    String reason = report.reason().isEmpty() ? "" : " " + report.reason();
    List<String> lines = new ArrayList<>();
    lines.add(report.subject() + ": " + report.state() + reason);
    report.causes().forEach(line -> lines.add(line.text()));
    return lines.stream()
        .map(line -> line.replaceAll(" \\([a-z0-9]{7}\\)", ""))
        .map(line -> line.replaceAll("replaced [a-z0-9]{7}", "replaced #"))
        .map(line -> line.replaceAll("silent for [0-9.]+", "silent for #"))
        .toList();
  }
}
