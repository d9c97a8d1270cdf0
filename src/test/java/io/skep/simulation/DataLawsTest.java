package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.automation.Rebalancing;
import io.skep.diagnosis.verdict.DataFault;
import io.skep.entity.data.DataEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.IdSource;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.orchestrator.DrainForecast;
import io.skep.orchestrator.DrainProgress;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.data.DataRepairs;
import io.skep.orchestrator.data.DataRisks;
import io.skep.orchestrator.move.DataGroup;
import io.skep.state.ExpectedVolumes;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.testdata.RemovedHistory;
import io.skep.testdata.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot stays with its local volumes, and says so if it cannot. */
final class DataLawsTest extends LawBench {
  private static final Specs DB = Specs.replicated("db", 1);
  private static final Mount DATA = Specs.volume("data");
  private static final EndpointSpec HOST_PORT =
      new EndpointSpec("vip", List.of(new PortConfig(null, "tcp", 80, 80, "host")));
  private static final Placement ONE_A_NODE = new Placement(null, null, 1, null);

  private final NodeId home = swarm.join("n1", 8, Map.of());
  private NodeId other;
  private ServiceId db;

  /** Starts the service on a full node, beside an empty one that the ranking prefers. */
  private void start(ServiceSpec spec) {
    swarm.create(Specs.replicated("ballast", 3).constraints("node.hostname==n1").build());
    db = swarm.create(spec);
    swarm.settle(LONG);
    other = swarm.join("n2", 8, Map.of());
  }

  private void update(ServiceSpec spec) {
    swarm.update(db, spec);
    swarm.settle(LONG);
  }

  private void runsOn(NodeId node) {
    swarm.settle(Duration.ofSeconds(20));
    assertThat(running(db))
        .as(() -> swarm.story(db))
        .extracting(Task::nodeId)
        .containsExactly(node);
  }

  private String error() {
    return swarm.tasks(db).getLast().status().err();
  }

  private List<String> warnings() {
    return swarm.commands().log().stream()
        .map(
            event ->
                event.recorded().event() instanceof TaskEvent.TaskAssigned it
                    ? it.leftBehind()
                    : null)
        .filter(Objects::nonNull)
        .map(LeftData::describe)
        .toList();
  }

  /** The old task counted against its node, so each update moved the service. */
  @Test
  void aTaskThatIsBeingReplacedDoesNotCountAgainstItsNode() {
    start(Specs.replicated("idle", 0).build());
    db = swarm.create(DB.build());
    for (int version = 2; version < 30; version++) {
      runsOn(other);
      update(DB.image("alpine:" + version).build());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "stop-first, none",
    "stop-first, port",
    "stop-first, cpus",
    "stop-first, limit",
    "start-first, none",
    "start-first, port",
    "start-first, cpus",
    "start-first, limit"
  })
  void itReturnsAfterEveryKindOfRestart(String order, String scarce) {
    Specs specs =
        (switch (scarce) {
              case "port" -> DB.endpoint(HOST_PORT);
              case "cpus" -> DB.reserving(6_000_000_000L, 0);
              case "limit" -> DB.placement(ONE_A_NODE);
              default -> DB;
            })
            .update(new UpdateConfig(1, 0, "pause", 0, 0, order));
    start(specs.mounting(DATA));
    update(specs.forced().mounting(DATA));
    runsOn(home);
    assertThat(status(db).state()).isEqualTo("completed");
    swarm.rollBack(db);
    runsOn(home);
    for (int crash = 0; crash < 8; crash++) {
      killOne(db, 1);
      runsOn(home);
    }
    update(specs.replicas(0).mounting(DATA));
    assertThat(swarm.tasks(db)).isEmpty();
    swarm.managers().startTerm();
    update(specs.mounting(DATA));
    runsOn(home);
    swarm.remove(db);
    swarm.settle(LONG);
    db = swarm.create(specs.mounting(DATA));
    runsOn(home);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void itWaitsForItsNodeAndStartsAfterTheOldContainerHasStopped() {
    start(DB.mounting(DATA));
    swarm.up(home, false);
    swarm.settle(Duration.ofMinutes(4));
    assertThat(error())
        .startsWith(
            "waiting for n1 (down), which has volume data; starts elsewhere without it at 20");
    swarm.up(home, true);
    while (swarm.managers().step()) {
      assertThat(swarm.tasks(db).getLast().nodeId()).isNull();
    }
    assertThat(error()).isEqualTo("waiting for the previous task to stop on n1");
    runsOn(home);
  }

  /** Before format 5, such a task leaves a home and no record. */
  @Test
  void theRetentionAddsNoRecordForATaskThatStartedAfterItsServiceWasRemoved() {
    db = swarm.create(DB.mounting(DATA));
    while (swarm.tasks(db).stream().noneMatch(task -> task.state() == TaskState.STARTING)) {
      assertThat(swarm.step()).isTrue();
    }
    swarm.remove(db);
    swarm.agents().step();
    swarm.settle(LONG);
    assertThat(swarm.view().shared().homes().of("db")).isNotEmpty();
    var log = swarm.commands().log();
    assertThat(SwarmView.empty().applyAll(RemovedHistory.of(log, log.size())))
        .isEqualTo(swarm.view());
  }

  @Test
  void itMovesAfterFiveMinutesAcrossAFailoverAndThenStaysWithItsNewData() {
    start(DB.mounting(Specs.volume("data-{{.Task.Slot}}")));
    swarm.up(home, false);
    swarm.run();
    swarm.clock().advance(Duration.ofSeconds(299));
    swarm.managers().startTerm();
    swarm.run();
    assertThat(running(db)).isEmpty();
    runsOn(other);
    swarm.up(home, true);
    killOne(db, 1);
    runsOn(other);
    assertThat(warnings())
        .containsExactly("starts without its data: volume data-1 is on n1 (down)");

    swarm.availability(other, "drain");
    runsOn(home);
    assertThat(warnings().getLast())
        .isEqualTo(
            "goes back to an earlier copy of its data; what it has since written to volume data-1 stays on n2 (drained)");
  }

  @Test
  void afterANightWithoutPowerItWaitsAgain() {
    start(DB.mounting(DATA));
    swarm.up(home, false);
    swarm.run();
    swarm.clock().advance(Duration.ofHours(8));
    swarm.managers().startTerm();
    swarm.settle(Duration.ofMinutes(4));
    swarm.up(home, true);
    runsOn(home);
  }

  @ParameterizedTest
  @ValueSource(strings = {"drained", "removed from the swarm", "excluded by constraints", "down"})
  void withNeverItWaitsUntilTheLabelIsRemoved(String why) {
    start(DB.mounting(DATA).withLabel(DataPolicy.LABEL, "never"));
    Specs specs = why.startsWith("excluded") ? DB.constraints("node.hostname==n2") : DB;
    switch (why) {
      case "drained" -> swarm.availability(home, "drain");
      case "removed from the swarm" -> swarm.expel(home);
      case "down" -> swarm.up(home, false);
      default -> update(specs.mounting(DATA).withLabel(DataPolicy.LABEL, "never"));
    }
    swarm.run();
    swarm.clock().advance(Duration.ofDays(2));
    swarm.settle(LONG);
    assertThat(error())
        .isEqualTo("waiting for n1 (%s), which has volume data; io.skep.data.move=never", why);
    swarm.update(db, specs.mounting(DATA));
    runsOn(other);
    assertThat(warnings())
        .containsExactly("starts without its data: volume data is on n1 (" + why + ")");
  }

  @Test
  void aDrainDoesNotWaitForAReplicaThatStaysWithItsData() {
    start(
        DB.replicas(2)
            .mounting(Specs.volume("data-{{.Task.Slot}}"))
            .withLabel(DataPolicy.LABEL, "never"));
    swarm.availability(home, "drain");
    swarm.settle(Duration.ofSeconds(20));
    assertThat(running(db)).isEmpty();
  }

  @Test
  void aDrainKeepsTheLastReplicaWhileTheOtherWaitsForAnotherDrainedNode() {
    start(DB.mounting(DATA).withLabel(DataPolicy.LABEL, "never"));
    update(DB.replicas(2).mounting(DATA).withLabel(DataPolicy.LABEL, "never"));
    for (NodeId node : List.of(home, other)) {
      swarm.availability(node, "drain");
      runsOn(other);
    }
  }

  @Test
  void theLatestCopyIsTheOneThatWasUsedLastAndNotTheOneThatWasSeenLast() {
    start(DB.mounting(DATA));
    reportFiles();
    swarm.availability(home, "drain");
    runsOn(other);
    NodeId third = swarm.join("n3", 8, Map.of());
    swarm.availability(other, "drain");
    runsOn(third);
    VolumeRecord first = new LocalData(swarm.view()).find(home, "data").orElseThrow();
    DataEvent seen =
        new DataEvent.VolumeSeen(
            DataEvent.Target.of(first, first.host()), "disk-2", CopyState.FILLED, false);
    var _ = swarm.commands().recordVolumeData("seen", seen, swarm.user());
    assertThat(DataRepairs.olderCopies(new LocalData(swarm.view()), "db", 1))
        .extracting(copy -> copy.host().id())
        .containsExactly(other, home);
  }

  @Test
  void anUpdateIsWarnedOfConstraintsThatLeaveTheData() {
    ServiceSpec old = DB.mounting(DATA);
    start(old);
    reportFiles();
    ServiceSpec away = DB.constraints("node.hostname==n2").mounting(DATA);
    assertThat(DataRisks.dataLossWarnings(swarm.view(), old, away))
        .singleElement()
        .asString()
        .startsWith("db cannot run on n1, and starts without its volume data");
    assertThat(
            DataRisks.dataLossWarnings(
                swarm.view(), old, away.withLabel(DataPolicy.LABEL, "never")))
        .isEmpty();
    ServiceSpec pinned = DB.constraints("node.hostname==n1").mounting(DATA);
    assertThat(DataRisks.dataLossWarnings(swarm.view(), old, pinned)).isEmpty();
    update(pinned);
    swarm.availability(home, "drain");
    assertThat(DataRisks.dataLossWarnings(swarm.view(), pinned, old)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"n1, false", "n2, true"})
  void aLabelThatNamesTheWrongHostIsWarnedOfAnEmptyNamesake(String host, boolean warns) {
    start(DB.mounting(DATA));
    reportFiles();
    ServiceSpec spec = Specs.replicated("new", 1).mounting(DATA).withLabel(DataHosts.LABEL, host);
    swarm.create(spec);
    assertThat(DataRisks.emptyVolumeWarning(swarm.view(), spec).isPresent()).isEqualTo(warns);
  }

  @Test
  void aScriptIsWarnedOfACopyThatItsServiceHasLeft() {
    start(DB.mounting(DATA));
    reportFiles();
    swarm.availability(home, "drain");
    runsOn(other);
    report("db", CopyState.FILLED);
    LocalData data = new LocalData(swarm.view());
    assertThat(DataRisks.unusedCopyWarning(data, data.find(home, "data").orElseThrow()))
        .contains("volume data on n1 is not in use; db.1 runs with its data on n2");
    assertThat(DataRisks.unusedCopyWarning(data, data.find(other, "data").orElseThrow())).isEmpty();
  }

  @Test
  void aHostIsToldOfAMoveThatARestoredSwarmHasFollowed() {
    start(DB.mounting(DATA));
    reportFiles();
    VolumeRecord record = new LocalData(swarm.view()).find(home, "data").orElseThrow();
    DataEvent lost =
        new DataEvent.VolumeLost(DataEvent.Target.of(record, record.host()), CopyState.MOVED, "n2");
    var _ = swarm.commands().recordVolumeData("lost", lost, swarm.user());
    LocalData before = new LocalData(swarm.view());
    new DataRepairs(before, before.service("db").orElseThrow())
        .revertToCopy(1L, other)
        .events()
        .forEach(event -> swarm.commands().recordVolumeData("returned", event, swarm.user()));
    LocalData data = new LocalData(swarm.view());
    ExpectedVolumes expected = new ExpectedVolumes(data);
    assertThat(
            expected.forNode(
                home, data.find(home, "data").stream().toList(), expected.unrecorded().get(home)))
        .flatExtracting(ExpectedVolume::services)
        .extracting(ExpectedVolume.Service::name)
        .containsExactly("db");
  }

  @Test
  void aReturnToAVolumeWithoutARecordSaysSo() {
    start(DB.mounting(DATA));
    reportFiles();
    assertThat(effectsOfReturn(other)).anyMatch(it -> it.contains("no record of a copy on n2"));
    swarm.availability(home, "drain");
    runsOn(other);
    swarm.availability(home, "active");
    assertThat(effectsOfReturn(home)).isNotEmpty().noneMatch(it -> it.contains("no record"));
  }

  private List<String> effectsOfReturn(NodeId node) {
    LocalData data = new LocalData(swarm.view());
    return new DataRepairs(data, data.service("db").orElseThrow()).revertToCopy(1L, node).effects();
  }

  @Test
  void theOfferOfAReturnSaysWhatPreventsIt() {
    start(DB.mounting(DATA));
    reportFiles();
    swarm.availability(home, "drain");
    runsOn(other);
    String offer = "skep data return db.1  # goes back to an older copy";
    assertThat(DataFault.of(swarm.view(), "db").getFirst().remedies().getLast())
        .isEqualTo(offer + ", but at present db.1 cannot return to n1: it is not ready and active");
    swarm.availability(home, "active");
    assertThat(DataFault.of(swarm.view(), "db").getFirst().remedies()).last().isEqualTo(offer);
  }

  @Test
  void aDrainNamesTheDataThatASlotHasLeftOnTheNodeUntilThatIsAccepted() {
    start(DB.mounting(DATA));
    reportFiles();
    swarm.availability(home, "drain");
    runsOn(other);
    assertThat(DrainProgress.of(swarm.view(), home, swarm.clock().instant()).orElseThrow().tasks())
        .extracting(DrainProgress.TaskProgress::reason)
        .containsOnlyOnce("its data stay behind in volume data");
    assertThat(DataGroup.neededOn(swarm.view(), home))
        .singleElement()
        .matches(
            group -> group.obstacle().startsWith("it has started elsewhere without volume data"));
    var _ =
        swarm
            .commands()
            .recordVolumeData("accepted", new DataEvent.LossAccepted("db"), swarm.user());
    assertThat(DataGroup.neededOn(swarm.view(), home)).isEmpty();
  }

  /** Records that the node has found files in the volume of the database. */
  private void reportFiles() {
    var _ =
        swarm
            .commands()
            .cluster(Administrator.initialization("swarm", Release.CURRENT.format()), swarm.user());
    report("db", CopyState.FILLED);
  }

  @ParameterizedTest
  @CsvSource({"disk-2, false, false", "root-2, true, false", "root-2, false, true"})
  void filesOnAnotherDiskAreALossUnlessTheyFollowOne(String id, boolean wasLost, boolean isFault) {
    start(DB.mounting(DATA));
    reportFiles();
    if (wasLost) {
      report("db", CopyState.MISSING);
    }
    report("db", CopyState.FILLED, id);
    LocalData data = new LocalData(swarm.view());
    assertThat(data.hasUnresolvedLoss(data.recordsOf("db").getFirst().users().getFirst()))
        .isEqualTo(isFault);
  }

  private void report(String service, CopyState state) {
    report(service, state, "disk-1");
  }

  private void report(String service, CopyState state, String id) {
    for (VolumeRecord record : new LocalData(swarm.view()).recordsOf(service)) {
      var _ =
          swarm
              .commands()
              .recordVolumeData(
                  service + record.host().hostname() + record.version(),
                  new DataEvent.VolumeSeen(
                      DataEvent.Target.of(record, record.host()), id, state, false),
                  swarm.user());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBackupJobGoesToTheVolumeOfItsDatabaseAndWaitsForIt(boolean readOnly) {
    start(DB.mounting(DATA).withLabel(DataPolicy.LABEL, "never"));
    reportFiles();
    Mount mount =
        new Mount("volume", "data", "/from", readOnly, null, null, null, null, null, null);
    ServiceId pinned =
        swarm.create(Specs.job("pinned", 1, 1).constraints("node.hostname==n2").mounting(mount));
    swarm.up(home, false);
    ServiceId backup = swarm.create(Specs.job("backup", 1, 1).mounting(mount));
    swarm.settle(LONG);
    assertThat(swarm.tasks(pinned)).extracting(Task::nodeId).containsOnly(other);
    assertThat(swarm.tasks(backup).getLast().status().err())
        .startsWith("waiting for n1 (down), which has volume data");
    swarm.up(home, true);
    swarm.settle(LONG);
    assertThat(swarm.tasks(backup)).extracting(Task::nodeId).containsOnly(home);
  }

  @Test
  void aJobThatHasRunOnAnEmptyNamesakeFollowsTheFiles() {
    start(DB.mounting(DATA));
    ServiceId backup = swarm.create(Specs.job("backup", 1, 1).mounting(DATA));
    swarm.settle(LONG);
    assertThat(swarm.tasks(backup)).extracting(Task::nodeId).containsOnly(other);
    reportFiles();
    report("backup", CopyState.EMPTY);
    swarm.update(backup, Specs.job("backup", 1, 1).forced().mounting(DATA));
    swarm.settle(LONG);
    assertThat(swarm.tasks(backup).getLast().nodeId()).isEqualTo(home);
    assertThat(DataFault.of(swarm.view(), "backup")).isEmpty();
  }

  @Test
  void aJobDoesNotReadTheVolumeOfAReplicaThatWasScaledAway() {
    start(DB.mounting(DATA));
    update(DB.replicas(2).mounting(DATA));
    update(DB.mounting(DATA));
    reportFiles();
    assertThat(new LocalData(swarm.view()).recordsOf("db"))
        .extracting(VolumeRecord::state)
        .containsExactly(CopyState.FILLED, CopyState.FILLED);
    ServiceId backup = swarm.create(Specs.job("backup", 1, 1).mounting(DATA));
    swarm.settle(LONG);
    assertThat(swarm.tasks(backup))
        .extracting(Task::nodeId)
        .containsOnly(running(db).getFirst().nodeId());
  }

  @Test
  void thePlanSaysThatAFreshStartWouldGetTheDataOfAFormerReplica() {
    start(DB.mounting(DATA));
    update(DB.replicas(2).mounting(DATA));
    update(DB.mounting(DATA));
    reportFiles();
    swarm.remove(db);
    swarm.settle(LONG);
    assertThat(DataRisks.planWarnings(swarm.view(), DB.mounting(DATA)))
        .noneMatch(it -> it.contains("former replica"));
    VolumeRecord first = new LocalData(swarm.view()).find(home, "data").orElseThrow();
    var _ =
        swarm
            .commands()
            .recordVolumeData(
                "gone",
                new DataEvent.VolumeDropped(DataEvent.Target.of(first, first.host())),
                swarm.user());
    assertThat(DataRisks.planWarnings(swarm.view(), DB.mounting(DATA)))
        .anyMatch(it -> it.contains("its former replica 2, in volume data on n2"));
  }

  @Test
  void aFurtherReplicaOrReaderIsWarnedOfAnEmptyNamesake() {
    start(DB.mounting(DATA));
    reportFiles();
    assertThat(List.of(DB.replicas(2), Specs.replicated("web", 1)))
        .allSatisfy(
            specs -> {
              assertThat(DataRisks.emptyVolumeWarning(swarm.view(), specs.mounting(DATA)))
                  .contains(
                      "volume data has its files on n1; a task that starts on another node gets an empty one");
              assertThat(
                      DataRisks.emptyVolumeWarning(
                          swarm.view(), specs.constraints("node.hostname==n1").mounting(DATA)))
                  .isEmpty();
            });
    assertThat(DataRisks.emptyVolumeWarning(swarm.view(), DB.mounting(DATA))).isEmpty();
  }

  @Test
  void withFreelyItGoesByTheRankingAndSaysSo() {
    start(DB.mounting(DATA).withLabel(DataPolicy.LABEL, "freely"));
    killOne(db, 1);
    runsOn(other);
    assertThat(warnings()).hasSize(1);
  }

  static Stream<Mount> withoutLocalData() {
    return Stream.concat(
        Stream.of(
            Specs.volume(""),
            Specs.volume("v-{{.Task.ID}}"),
            Specs.volume("{{ .Task.Name }}"),
            new Mount("volume", "data", "/d", true, null, null, null, null, null, null),
            new Mount("bind", "/data", "/d", false, null, null, null, null, null, null)),
        Stream.of("nfs", "nfs4", "cifs", "tmpfs")
            .map(
                type ->
                    new VolumeOptions(false, null, null, new LogDriver(null, Map.of("type", type))))
            .map(
                options ->
                    new Mount(
                        "volume", "data", "/d", false, null, null, options, null, null, null)));
  }

  @ParameterizedTest
  @MethodSource("withoutLocalData")
  void otherMountsBindNoSlot(Mount mount) {
    start(DB.mounting(mount));
    swarm.up(home, false);
    runsOn(other);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void aVolumeThatTheEngineKnowsToBeRemoteBindsNoSlot() {
    start(DB.mounting(DATA));
    TaskStatus status =
        new TaskStatus(
            null,
            TaskState.RUNNING,
            "started",
            null,
            new ContainerStatus("c", 1, 0, List.of("data"), null),
            null);
    swarm
        .commands()
        .task(
            swarm.view().tasksOf(db).iterator().next(),
            new TaskCommand.ReportTaskStatus(home, status),
            swarm.user());
    swarm.up(home, false);
    runsOn(other);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void aRollbackFindsAVolumeThatTheUpdateHadDropped() {
    start(DB.mounting(DATA));
    update(DB.mounting(Specs.volume("typo")));
    runsOn(other);
    swarm.rollBack(db);
    runsOn(home);
  }

  @Test
  void aHostThatJoinsAgainGetsItsSlotBack() {
    start(DB.mounting(DATA));
    swarm.up(home, false);
    swarm.run();
    runsOn(swarm.join("n1", 8, Map.of()));
  }

  @Test
  void aReplicaWithoutANodeDoesNotTakeThePlaceOfOneThatRestarts() {
    Specs specs = DB.replicas(2).placement(ONE_A_NODE);
    start(specs.mounting(DATA));
    swarm.availability(other, "drain");
    long slot = running(db).getFirst().slot();
    for (int round = 0; round < 10; round++) {
      killOne(db, slot);
      swarm.settle(LONG);
      update(specs.image("alpine:" + round).mounting(DATA));
      update(specs.replicas(0).mounting(DATA));
      update(specs.mounting(DATA));
    }
    assertThat(swarm.view().shared().homes().of("db")).containsOnlyKeys(slot);
    assertThat(runningSlots(db)).containsExactly(slot);
  }

  /** At 0/1, people scale up and down. That kept the new, empty slot and dropped the data. */
  @Test
  void scalingDownKeepsASlotThatWaitsForItsData() {
    start(DB.mounting(DATA));
    swarm.up(home, false);
    swarm.update(db, DB.replicas(2).mounting(DATA));
    runsOn(other);
    swarm.update(db, DB.mounting(DATA));
    swarm.settle(Duration.ofSeconds(20));
    swarm.up(home, true);
    runsOn(home);
    assertThat(runningSlots(db)).containsExactly(1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSlotsThatRanLastComeBackWhateverTheirNumbers(boolean removed) {
    ServiceSpec free = DB.mounting(DATA).withLabel(DataPolicy.LABEL, "freely");
    start(DB.mounting(DATA));
    update(DB.replicas(2).mounting(DATA));
    swarm.up(home, false);
    swarm.settle(Duration.ofSeconds(20));
    update(free);
    swarm.up(home, true);
    update(DB.mounting(DATA));
    assertThat(runningSlots(db)).containsExactly(2L);
    List<String> before = warnings();
    if (removed) {
      swarm.remove(db);
      swarm.settle(LONG);
      db = swarm.create(DB.mounting(DATA));
    } else {
      update(DB.replicas(0).mounting(DATA));
      update(DB.mounting(DATA));
    }
    runsOn(other);
    assertThat(runningSlots(db)).containsExactly(2L);
    update(DB.replicas(3).mounting(DATA));
    assertThat(runningSlots(db)).containsExactlyInAnyOrder(1L, 2L, 3L);
    assertThat(warnings()).isEqualTo(before);
  }

  @Test
  void thePlanOfADrainSaysWhatTheDrainThenDoes() {
    start(DB.mounting(DATA));
    ServiceId tied =
        swarm.create(
            Specs.replicated("tied", 1)
                .constraints("node.hostname==n1")
                .mounting(DATA)
                .withLabel(DataPolicy.LABEL, "never"));
    swarm.settle(LONG);
    IdSource ids = new IdSource(Seeds.generator(1));
    Map<ServiceId, Forecast.Outcome> plan =
        DrainForecast.of(
                swarm.view(),
                home,
                null,
                swarm.user(),
                () -> new TaskId(ids.next()),
                ForecastBudget.UNTIMED)
            .services();
    assertThat(plan).hasSize(3);
    assertThat(plan.get(tied).actions())
        .extracting(Forecast.Action::kind)
        .containsExactly(Forecast.Action.Kind.STOP);
    swarm.availability(home, "drain");
    runsOn(other);
    assertThat(warnings())
        .containsExactly("starts without its data: volume data is on n1 (drained)")
        .containsExactly(LeftData.describe(plan.get(db).actions().getLast().volumesLeftBehind()));
  }

  @Test
  void aPlanAndARebalancingSayWhatStaysBehind() {
    start(DB.mounting(DATA));
    IdSource ids = new IdSource(Seeds.generator(1));
    Rebalancing plan =
        Rebalancing.of(
                swarm.view(),
                db,
                swarm.user(),
                () -> new TaskId(ids.next()),
                ForecastBudget.UNTIMED)
            .orElseThrow();
    ServiceSpec moved = plan.spec();
    assertThat(plan.moves()).flatMap(Rebalancing.Move::leftBehind).hasSize(1);
    assertThat(
            Forecast.of(
                    swarm.view(),
                    db,
                    List.of(new ServiceEvent.ServiceUpdated(moved)),
                    swarm.user(),
                    () -> new TaskId(ids.next()),
                    ForecastBudget.UNTIMED)
                .actions())
        .flatMap(Forecast.Action::volumesLeftBehind)
        .containsExactly(new LeftData("data", home, "n1", "moved by skep rebalance", false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "sometimes", "5", "-1m"})
  void aWrongLabelIsNamed(String value) {
    assertThat(DataPolicy.validate(DB.build().withLabel(DataPolicy.LABEL, value)).toString())
        .contains("io.skep.data.move: " + value + " (expected: never, freely, or a duration");
  }

  @Test
  void aMisspeltLabelIsRefusedAndOneOnTheContainersCounts() throws IOException {
    assertThat(DataPolicy.validate(DB.build().withLabel("io.skep.data.mvoe", "never")).toString())
        .contains("io.skep.data.mvoe (expected: io.skep.data.move)");
    String json = "{'TaskTemplate':{'ContainerSpec':{'Labels':{'io.skep.data.move':'never'}}}}";
    ServiceSpec spec = new ObjectMapper().readValue(json.replace('\'', '"'), ServiceSpec.class);
    assertThat(DataPolicy.of(spec)).isEqualTo(new DataPolicy.Never());
  }

  /** The failed task had run for a moment, so the rollback stayed with its empty volume. */
  @ParameterizedTest
  @CsvSource({
    "rollback, stop-first",
    "pause, stop-first",
    "rollback, start-first",
    "pause, start-first"
  })
  void theRollbackOfAFailedMoveReturnsToTheData(String action, String order) {
    Specs specs = DB.update(new UpdateConfig(1, 0, action, 0, 0, order));
    start(specs.mounting(DATA));
    swarm.update(db, specs.constraints("node.hostname==n2").mounting(DATA));
    swarm.run();
    killOne(db, 1);
    if (action.equals("pause")) {
      runsOn(other);
      swarm.rollBack(db);
    }
    runsOn(home);
    assertThat(status(db).state()).isEqualTo("rollback_completed");
  }

  @Test
  void theRollbackOfACompletedMoveStaysWithTheNewerData() {
    start(DB.mounting(DATA));
    update(DB.constraints("node.hostname==n2").forced().mounting(DATA));
    swarm.rollBack(db);
    runsOn(other);
  }

  @Test
  void aStartFirstUpdateWaitsForAPausedNodeAsLongAsTheOldTaskRuns() {
    Specs specs = DB.update(new UpdateConfig(1, 0, "pause", 0, 0, "start-first"));
    start(specs.mounting(DATA));
    swarm.availability(home, "pause");
    update(specs.forced().mounting(DATA));
    assertThat(error())
        .isEqualTo("waiting for n1 (paused), which has volume data; the previous task runs on");
    swarm.availability(home, "active");
    runsOn(home);
    assertThat(status(db).state()).isEqualTo("completed");
  }
}
