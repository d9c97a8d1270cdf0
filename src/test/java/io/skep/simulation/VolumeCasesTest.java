package io.skep.simulation;

import static io.skep.simulation.VolumeBench.mount;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.skep.command.admission.VolumeAdvice;
import io.skep.command.admission.VolumeRelease;
import io.skep.entity.CommandResult;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeStep;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.volume.DetachPolicy;
import io.skep.model.volume.TaskVolume;
import io.skep.model.volume.VolumeSpec;
import io.skep.orchestrator.volume.VolumeCall;
import io.skep.orchestrator.volume.VolumeCalls;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.scheduler.VolumeSharers;
import io.skep.state.Volumes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of cluster volumes and their tasks in single situations. */
final class VolumeCasesTest {
  private static final Specs DB = Specs.replicated("db", 1).image("web:1");
  private static final UpdateConfig START_FIRST =
      new UpdateConfig(1, 0, "pause", 0, 0, "start-first");

  private VolumeBench bench;
  private final Map<NodeId, SimulatedNode> hosts = new HashMap<>();

  private void start(boolean attaches, String mode, Map<String, String> labels) {
    bench = new VolumeBench(1, attaches);
    for (String name : List.of("n1", "n2", "n3")) {
      SimulatedNode node =
          bench.swarm.join(Specs.node("active", Map.of()), Specs.description(name, 8));
      hosts.put(node.id(), node);
    }
    bench.create(VolumeBench.spec("data", mode, null, labels));
  }

  /** Starts db on the volume data, and returns its host. */
  private SimulatedNode startDb(boolean attaches, String mode, Map<String, String> labels) {
    start(attaches, mode, labels);
    bench.deploy(DB.mounting(mount("data", false)));
    run(20);
    return host("db");
  }

  private void run(int seconds) {
    bench.swarm.run(Duration.ofSeconds(seconds));
  }

  private SimulatedNode host(String service) {
    assertThat(bench.running(service)).as(bench.swarm.trace()::toString).hasSize(1);
    return hosts.get(bench.running(service).getFirst().nodeId());
  }

  private String error(String service) {
    return bench.wanted(service).getLast().status().err();
  }

  private List<String> events() {
    return bench.swarm.log().log().stream()
        .filter(event -> event.kind() == EntityKind.VOLUME)
        .map(
            event ->
                event.recorded().event().getClass().getSimpleName().substring("Volume".length()))
        .toList();
  }

  private void drain(SimulatedNode node) {
    update(node, Specs.node("drain", Map.of()));
  }

  private void trust(SimulatedNode node, String drivers) {
    update(node, Specs.node("active", Map.of(DetachPolicy.TRUSTED_DRIVERS_LABEL, drivers)));
  }

  private void update(SimulatedNode node, NodeSpec spec) {
    long revision = bench.swarm.view().node(node.id()).orElseThrow().value().revision();
    bench
        .swarm
        .users()
        .node(node.id(), new NodeCommand.UpdateNode(spec, revision), bench.swarm.user());
  }

  @Test
  void aDrainMovesItStepByStepWhateverTheOrderOfUpdates() {
    SimulatedNode first = startDb(true, "single/none", Map.of());
    bench.deploy(DB.update(START_FIRST).mounting(mount("data", false)));
    drain(first);
    run(20);
    assertThat(host("db")).isNotSameAs(first);
    assertThat(String.join(" ", events()))
        .isEqualTo(
            "Created Provisioned Granted Attached Mounted Vacated Unmounted Detached Granted Attached Mounted");
  }

  @Test
  void anUpdateThatShouldStartFirstStopsFirst() {
    startDb(true, "single/none", Map.of());
    bench.deploy(DB.update(START_FIRST).image("web:2").mounting(mount("data", false)));
    run(30);
    assertThat(bench.service("db").updateStatus().state()).isEqualTo("completed");
  }

  @Test
  void updatesAndRestartsKeepTheVolumeAttachedAndFromOthers() {
    SimulatedNode first = startDb(true, "single/none", Map.of());
    bench.deploy(
        Specs.replicated("ballast", 3)
            .image("web:1")
            .constraints("node.id==" + first.id())
            .build());
    bench.deploy(Specs.replicated("rival", 1).image("web:1").mounting(mount("data", false)));
    run(5);
    for (int round = 0; round < 6; round++) {
      Specs next = round < 3 ? DB : DB.update(START_FIRST);
      bench.deploy(next.image("web:" + (2 + round % 2)).mounting(mount("data", false)));
      run(30);
      assertThat(host("db")).isSameAs(first);
      first.running().forEach(_ -> first.crashOne());
      run(30);
      assertThat(host("db")).isSameAs(first);
    }
    assertThat(events()).doesNotContain("Vacated");
  }

  @Test
  void tasksThatShareAVolumeOnOneNodeLeaveItTogether() {
    SimulatedNode first = startDb(true, "single/all", Map.of());
    bench.deploy(Specs.replicated("web", 3).image("web:1").mounting(mount("data", true)));
    run(20);
    assertThat(bench.running("web")).extracting(Task::nodeId).containsOnly(first.id()).hasSize(3);
    drain(first);
    run(60);
    assertThat(bench.running("web"))
        .extracting(Task::nodeId)
        .containsOnly(host("db").id())
        .hasSize(3);
    assertThat(host("db")).isNotSameAs(first);
  }

  @Test
  void soTheyDoWhenUpdatesRuleTheirNodeOut() {
    SimulatedNode first = startDb(true, "single/all", Map.of());
    Specs web = Specs.replicated("web", 3).image("web:1").update(START_FIRST);
    bench.deploy(web.mounting(mount("data", true)));
    run(20);
    String elsewhere = "node.id!=" + first.id();
    bench.deploy(DB.constraints("node.id==" + first.id()).mounting(mount("data", false)));
    run(20);
    bench.deploy(web.constraints(elsewhere).mounting(mount("data", true)));
    run(20);
    assertThat(bench.running("web")).as("db cannot leave").hasSize(3);
    assertThat(host("db")).isSameAs(first);
    bench.deploy(DB.constraints(elsewhere).mounting(mount("data", false)));
    run(60);
    assertThat(host("db")).isNotSameAs(first);
    assertThat(bench.running("web"))
        .extracting(Task::nodeId)
        .containsOnly(host("db").id())
        .hasSize(3);
    assertThat(bench.service("web").updateStatus().state()).isEqualTo("completed");
  }

  @Test
  void readersFollowAWriterThatCannotComeToThem() {
    start(true, "single/onewriter", Map.of());
    Specs web = Specs.replicated("web", 2).image("web:1");
    bench.deploy(web.constraints("node.hostname==n3").mounting(mount("data", true)));
    run(20);
    // The tasks stay, with their old constraint.
    bench.deploy(web.mounting(mount("data", true)));
    for (String name : List.of("n1", "n2", "n1", "n3")) {
      bench.deploy(DB.constraints("node.hostname==" + name).mounting(mount("data", false)));
      run(60);
      assertThat(bench.running("web"))
          .extracting(Task::nodeId)
          .containsOnly(host("db").id())
          .hasSize(2);
    }
    int settled = events().size();
    run(600);
    assertThat(events()).hasSize(settled);
  }

  @ParameterizedTest
  @CsvSource({"any, 1", "on-failure, 1", "none, 0"})
  void onlyTasksThatAreReplacedFollow(String condition, int writers) {
    start(true, "single/onewriter", Map.of());
    Specs web = Specs.replicated("web", 1).image("web:1");
    bench.deploy(
        web.restart(condition, Duration.ZERO, 1, Duration.ZERO).mounting(mount("data", true)));
    run(20);
    ServiceSpec db = DB.constraints("node.id!=" + host("web").id()).mounting(mount("data", false));
    assertThat(VolumeSharers.warnings(bench.swarm.view(), db).toString())
        .contains("stop and follow");
    bench.deploy(db);
    run(60);
    assertThat(bench.running("web")).hasSize(1);
    assertThat(bench.running("db")).hasSize(writers);
  }

  @ParameterizedTest
  @CsvSource({"n1", "n2", "n3"})
  void theFirstTaskTakesAVolumeWhereTheOthersCanRun(String name) {
    start(true, "single/onewriter", Map.of());
    Specs db = DB.constraints("node.hostname==" + name);
    bench.deploy(db.replicas(0).mounting(mount("data", false)));
    bench.deploy(Specs.replicated("web", 1).image("web:1").mounting(mount("data", true)));
    run(20);
    bench.deploy(db.mounting(mount("data", false)));
    run(20);
    assertThat(host("db")).isSameAs(host("web"));
    assertThat(events()).doesNotContain("Vacated");
  }

  @Test
  void aJobStopsNoTaskThatADrainLeavesRunning() {
    start(true, "single/all", Map.of());
    Specs web = Specs.replicated("web", 2).image("web:1").constraints("node.hostname==n1");
    bench.deploy(web.mounting(mount("data", true)));
    run(20);
    drain(hosts.get(bench.running("web").getFirst().nodeId()));
    run(20);
    bench.deploy(Specs.job("backup", 1, 1).image("web:1").mounting(mount("data", true)));
    run(60);
    assertThat(bench.running("web")).hasSize(1);
    assertThat(error("backup")).contains("volume data is in use by web.", "(scope single)");
    run(900);
    assertThat(bench.running("backup")).hasSize(1);
  }

  /** Some drivers offer to detach and do nothing, which once gave a volume a second writer. */
  @ParameterizedTest
  @CsvSource({"single/none", "single/all", "single/onewriter", "multi/none", "multi/onewriter"})
  void aDriverIsNotBelievedThatItCutsANodeOff(String mode) {
    start(false, "single/none", Map.of());
    bench.storage.pretend();
    bench.create(VolumeBench.spec("rows", mode, null, Map.of()));
    bench.deploy(DB.mounting(mount("rows", false)));
    run(20);
    SimulatedNode first = host("db");
    trust(first, "another, " + SimulatedStorage.DRIVER + "2");
    first.reachable(false);
    run(900);
    assertThat(bench.storage.holders("rows")).containsExactly(first.id());
    assertThat(error("db"))
        .contains("its label io.skep.volume.trusted-drivers does not name store")
        .containsPattern("if n. is off, run: skep volume release rows n.$");

    first.powerOff();
    bench.release(bench.id("rows"), first.id());
    run(20);
    assertThat(host("db")).isNotSameAs(first);
  }

  @Test
  void aVolumeThatNobodyWritesNeedsNoTrust() {
    start(true, "single/readonly", Map.of());
    bench.deploy(DB.mounting(mount("data", true)));
    run(20);
    SimulatedNode first = host("db");
    first.reachable(false);
    run(150);
    assertThat(host("db")).isNotSameAs(first);
  }

  @Test
  void aTrustedDriverDetachesItFromADeadNodeAfterTwoMinutesAndItIsCleanedUpOnItsReturn() {
    SimulatedNode first = startDb(true, "single/none", Map.of());
    trust(first, "another, " + SimulatedStorage.DRIVER + ":latest");
    first.reachable(false);
    run(120);
    assertThat(error("db"))
        .matches(
            "waiting for volume data: it is attached to n. \\(down\\), and will be detached at .*");
    run(30);
    assertThat(host("db")).isNotSameAs(first);
    assertThat(bench.storage.holders("data")).contains(first.id());
    first.reachable(true);
    run(30);
    assertThat(bench.storage.holders("data")).containsExactly(host("db").id());
    assertThat(bench.volume("data").attachments()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1s, its driver cannot detach it",
    "true, never, has io.skep.volume.detach-after=never"
  })
  void otherwiseOnlyACommandFreesIt(boolean attaches, String label, String why) {
    SimulatedNode first = startDb(attaches, "single/none", Map.of(DetachPolicy.LABEL, label));
    assertThat(bench.release(bench.id("data"), first.id()).toString()).contains("InUseOnNode");
    trust(first, SimulatedStorage.DRIVER);
    first.powerOff();
    run(600);
    assertThat(error("db")).contains(why, "run: skep volume release data n");
    ServiceId db = bench.swarm.view().serviceNamed("db").orElseThrow();
    assertThat(
            VolumeWaits.replacementWaitReason(bench.swarm.view(), first.id(), db, 1).orElseThrow())
        .contains(why);
    bench.release(bench.id("data"), first.id());
    run(20);
    assertThat(host("db")).isNotSameAs(first);
  }

  @Test
  void aMachineThatJoinsAgainUnmountsWhatItHadUnderItsOldId() {
    SimulatedNode first = startDb(true, "multi/all", Map.of(DetachPolicy.LABEL, "never"));
    NodeDescription machine =
        bench.swarm.view().node(first.id()).orElseThrow().value().description();
    first.powerOff();
    run(30);
    NodeId again = new NodeId(bench.swarm.newId());
    bench
        .swarm
        .users()
        .node(
            again,
            new NodeCommand.JoinNode(
                Specs.node("active", Map.of()), machine, Specs.status(true), null),
            bench.swarm.user());

    assertThat(VolumeCalls.due(bench.swarm.view(), bench.id("data")))
        .extracting(VolumeCall::step, VolumeCall::node, VolumeCall::asked)
        .containsExactly(tuple(VolumeStep.UNMOUNT, first.id(), again));
    assertThat(VolumeRelease.of(bench.swarm.view(), bench.volume("data"), "", false))
        .as("the host is on, so only its name releases it")
        .isInstanceOf(VolumeRelease.Refused.class);
    Attachment.Host heir = new Attachment.Host(again, machine.hostname(), first.id().value());
    assertThat(bench.volume("data").conflictingAttachment(heir, true))
        .map(Attachment::node)
        .contains(first.id());
  }

  @Test
  void anErrorIsOneEventThoughItsRequestIdsDiffer() {
    start(true, "single/none", Map.of());
    bench.storage.breakDisk("data");
    bench.deploy(DB.mounting(mount("data", false)));
    run(120);
    assertThat(bench.storage.calls()).isBetween(5, 15);
    assertThat(events()).containsExactly("Created", "Failed");
    assertThat(error("db"))
        .startsWith("no suitable node (cannot fulfill requested CSI volume mounts on 3 nodes): ")
        .contains("volume data cannot be created: request", "was refused");
    bench.storage.mend();
    run(45);
    assertThat(bench.running("db")).hasSize(1);
    assertThat(bench.volume("data").faults()).isEmpty();
  }

  @Test
  void dataInUseIsNotDeletedUnderANewVolume() {
    startDb(true, "single/none", Map.of());
    bench.give(bench.id("data"), new VolumeCommand.RemoveVolume(true));
    bench.create(VolumeBench.spec("data", "single/none", null, Map.of()));
    run(5);
    assertThat(bench.give(bench.id("data"), new VolumeCommand.RemoveVolume(false)).toString())
        .contains("StillInUse");
  }

  @Test
  void aNameIsTakenUntilTheDriverHasDeletedItsVolume() {
    start(true, "single/none", Map.of());
    run(5);
    bench.storage.breakDisk("data");
    bench.give(bench.id("data"), new VolumeCommand.RemoveVolume(false));
    run(20);
    VolumeSpec again = VolumeBench.spec("data", "single/none", null, Map.of());
    assertThat(bench.create(again).toString()).contains("its driver has not deleted that volume");
    bench.storage.mend();
    run(45);
    assertThat(bench.create(again)).isInstanceOf(CommandResult.Done.class);
  }

  @Test
  void aTaskGivesUpANodeThatCannotMountAfterFiveMinutes() {
    SimulatedNode first = startDb(true, "single/none", Map.of());
    bench.storage.breakHost(first.id());
    first.crashOne();
    run(280);
    assertThat(error("db")).contains("waiting for volume data: cannot mount on n", "not there");
    run(60);
    assertThat(host("db")).isNotSameAs(first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "single/none     | dta     | there is no cluster volume dta (did you mean data?)",
        "single/none     | my_data | there is no cluster volume my_data (did you mean data?)",
        "single/none     | group:x | there is no cluster volume in group x",
        "multi/readonly  | data    | volume data has sharing readonly, and the mount /data is not",
      })
  void aMountThatCannotWorkIsNamed(String mode, String source, String why) {
    start(true, mode, Map.of());
    bench.deploy(DB.mounting(mount(source, false)));
    run(5);
    assertThat(error("db")).contains(why);
    assertThat(VolumeAdvice.warnings(bench.swarm.view(), bench.service("db").spec())).hasSize(1);
  }

  @Test
  void theVolumesOfAGroupWaitForTheirSlots() {
    start(true, "single/none", Map.of());
    List.of("a", "b")
        .forEach(name -> bench.create(VolumeBench.spec(name, "single/none", "g", Map.of())));
    Specs shard = Specs.replicated("shard", 2).image("web:1");
    bench.deploy(shard.mounting(mount("group:g", false)));
    run(20);
    List<List<TaskVolume>> before = bench.running("shard").stream().map(Task::volumes).toList();
    bench.deploy(shard.replicas(0).mounting(mount("group:g", false)));
    bench.deploy(Specs.replicated("other", 1).image("web:1").mounting(mount("group:g", false)));
    run(20);
    assertThat(error("other")).endsWith("all volumes of group g belong to other slots");
    bench.deploy(shard.mounting(mount("group:g", false)));
    run(20);
    assertThat(bench.running("shard")).map(Task::volumes).hasSize(2).isEqualTo(before);
    bench.remove("shard");
    run(20);
    assertThat(bench.running("other")).hasSize(1);
  }

  @Test
  void afterARestoreNoDriverIsCalledUntilTheVolumeIsResumed() {
    SimulatedNode first = startDb(true, "single/none", Map.of(DetachPolicy.LABEL, "2m"));
    VolumeId id = bench.id("data");
    bench.give(id, new VolumeCommand.SuspendVolume());
    bench.give(
        id,
        new VolumeCommand.DetachFromHosts(
            Volumes.possiblyAttachedHosts(bench.swarm.view(), bench.volume("data"))));
    int calls = bench.storage.calls();
    first.powerOff();
    run(600);
    assertThat(bench.give(id, new VolumeCommand.RemoveVolume(false)).toString())
        .contains("Suspended");
    assertThat(bench.storage.calls()).isEqualTo(calls);
    assertThat(error("db")).contains("docker volume update --availability active data");
    bench.available("data", "active");
    run(150);
    assertThat(bench.storage.holders("data")).containsExactly(host("db").id());
    assertThat(events()).filteredOn("Detached"::equals).hasSize(3);
  }
}
