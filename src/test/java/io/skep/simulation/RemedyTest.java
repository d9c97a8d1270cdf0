package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.HistoryVisibility;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.Revision;
import io.skep.audit.history.RollbackTarget;
import io.skep.diagnosis.why.Asking;
import io.skep.diagnosis.why.Diagnosis;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.Ending;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.node.Maintenance;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.data.DataRepairs;
import io.skep.state.LocalData;
import io.skep.testdata.MemoryLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each answer of {@code skep why} begins with the cause and ends with the remedy. */
final class RemedyTest {
  private static final ServiceId WEB = new ServiceId("idofweb");
  private static final String START_N1 = "systemctl start skep  # on n1";

  private final SimulatedSwarm swarm = new VolumeBench(5, true).swarm;
  private final SimulatedNode first =
      swarm.join(Specs.node("active", Map.of()), Specs.description("n1", 2));

  @BeforeEach
  void aSecondNode() {
    swarm.join(Specs.node("active", Map.of()), Specs.description("n2", 2));
    run(5);
  }

  @ParameterizedTest
  @CsvSource({
    "crash:2, non-zero exit (2), docker service logs",
    "ends:1, exited with code 0, docker service logs",
    "sick:1, its health check failed, docker service logs",
    "missing:1, No such image, docker service update --",
    "broken:1, exec format error, docker service inspect"
  })
  void aLoopIsToldAtEachInstant(String image, String cause, String remedy) {
    deploy(web(image).build());
    for (int second = 0; second < 10; second++) {
      allSay(cause, remedy);
      run(1);
    }
  }

  @Test
  void anOomKillNamesTheLimit() {
    deploy(web("web:1").build());
    TaskId task = swarm.view().tasksOf(WEB).iterator().next();
    MemoryLog log = log();
    TaskStatus killed =
        new TaskStatus(
            swarm.clock().instant(),
            TaskState.FAILED,
            "started",
            "task: non-zero exit (137)",
            null,
            null,
            new Ending(Ending.Kind.OUT_OF_MEMORY, null, 16L << 20));
    log.write(
        "task|" + task, new Recorded<>(swarm.user(), new TaskEvent.TaskStatusChanged(killed)));
    Diagnosis story = new Asking(log, swarm.clock().instant(), HistoryVisibility.ALL).why("web");
    assertThat(story.health().reason()).endsWith("out of memory at its limit of 16 MiB");
    assertThat(story.nextCommands().getLast())
        .startsWith("docker service update --limit-memory 32M web");
  }

  @ParameterizedTest
  @CsvSource({"REMOVED, false", "ENGINE_STOPPED, false", "KILLED, false", "UNHEALTHY, true"})
  void aRollbackIsOfferedOnlyIfTheProgramMayBeAtFault(Ending.Kind kind, boolean isOffered) {
    for (String image : List.of("web:1", "web:2")) {
      deploy(web(image).restart("none", Duration.ZERO, 0, Duration.ZERO).build());
    }
    TaskId task =
        swarm.view().tasksOf(WEB).stream()
            .filter(id -> swarm.view().task(id).orElseThrow().value().isRunning())
            .findFirst()
            .orElseThrow();
    TaskStatus ended =
        new TaskStatus(
            swarm.clock().instant(),
            TaskState.FAILED,
            "started",
            "ended",
            null,
            null,
            Ending.of(kind));
    MemoryLog log = log();
    log.write("task|" + task, new Recorded<>(swarm.user(), new TaskEvent.TaskStatusChanged(ended)));
    List<String> next =
        new Asking(log, swarm.clock().instant(), HistoryVisibility.ALL).why("web").nextCommands();
    assertThat(next.contains("skep rollback web --revision 1")).as("%s", next).isEqualTo(isOffered);
  }

  @Test
  void aContainerThatEndedWithItsEngineNamesTheHost() {
    deploy(pinned().build());
    TaskId task = swarm.view().tasksOf(WEB).iterator().next();
    TaskStatus ended =
        swarm
            .view()
            .task(task)
            .orElseThrow()
            .value()
            .status()
            .withError(swarm.clock().instant(), TaskStatus.CONTAINER_ENDED);
    NodeCondition stopped =
        NodeCondition.Type.ENGINE_UNAVAILABLE.withMessage("Run \"systemctl start docker\".");
    MemoryLog log = log();
    log.write(
        "node|" + first.id(),
        new Recorded<>(swarm.user(), new NodeEvent.NodeConditionsChanged(List.of(stopped))));
    log.write("task|" + task, new Recorded<>(swarm.user(), new TaskEvent.TaskStatusChanged(ended)));
    Diagnosis story = new Asking(log, swarm.clock().instant(), HistoryVisibility.ALL).why("web");
    assertThat(story.report().reason()).contains("engine unavailable on n1");
    assertThat(story.nextCommands()).containsExactly("systemctl start docker  # on n1");
  }

  @Test
  void aLostBuildIsBuiltAgain() {
    PinnedImage built = new PinnedImage("web:2", "sha256:" + "a".repeat(64));
    deploy(web(built.reference()).build());
    TaskId task =
        swarm.view().tasksOf(WEB).stream()
            .filter(id -> swarm.view().task(id).orElseThrow().value().isWanted())
            .findFirst()
            .orElseThrow();
    MemoryLog log = log();
    String error =
        "No such image: %1$s: the pull failed: no node has the image %1$s".formatted(built.tag());
    TaskStatus lost =
        new TaskStatus(
            swarm.clock().instant(), TaskState.REJECTED, "preparing", error, null, null, null);
    log.write("task|" + task, new Recorded<>(swarm.user(), new TaskEvent.TaskStatusChanged(lost)));
    assertThat(
            new Asking(log, swarm.clock().instant(), HistoryVisibility.ALL)
                .why("web")
                .nextCommands())
        .singleElement()
        .asString()
        .startsWith("skep deploy --build shop");
  }

  @Test
  void theRollbackOfAPausedUpdatePassesOverOtherFailures() {
    for (String image : List.of("web:1", "crash:1", "missing:1")) {
      deploy(web(image).build());
    }
    allSay("No such image", "skep rollback web --revision 1");
    assertThat(offeredByTheDashboard()).contains(1L);
  }

  @Test
  void aRevisionWhoseNetworkIsGoneIsNotOffered() {
    ServiceSpec good = web("web:1").build();
    deploy(good.withNetworks(List.of(new NetworkAttachment("removed", null, null))));
    deploy(web("crash:1").build());
    assertThat(why("web").nextCommands())
        .isNotEmpty()
        .noneMatch(command -> command.contains("rollback"));
    assertThat(offeredByTheDashboard()).isEmpty();
  }

  @Test
  void anUpdateThatWasRolledBackNamesItsError() {
    Specs web = web("web:1").update(new UpdateConfig(1, 0, "rollback", 5_000_000_000L, 0, null));
    deploy(web.build());
    deploy(web.image("crash:1").build());
    says("web", "was rolled back: task: non-zero exit (1)", "skep revisions web");
  }

  @Test
  void canariesWaitForTheirPromotion() {
    deploy(web("web:1").build());
    deploy(web("web:2").build().withLabel(CanaryPolicy.LABEL, "1"));
    says("shop", "promot", "skep promote web");
  }

  @Test
  void aFailedJobIsRunAgainAndNotRolledBack() {
    Specs job = Specs.job("web", 1, 1).restart("none", Duration.ZERO, 0, Duration.ZERO);
    deploy(job.image("job:1").build());
    assertThat(why("web").report().reason()).isEqualTo("1 of 1 task completed");
    deploy(job.image("jobfail:1").build());
    says("web", "non-zero exit (3)", "docker service update --force web");
    assertThat(why("web").nextCommands()).noneMatch(command -> command.contains("rollback"));
  }

  @ParameterizedTest
  @CsvSource({
    "node.labels.gpu == yes, docker node update --label-add gpu=yes NODE",
    "node.hostname==n9, docker service update --constraint-rm node.hostname==n9 web"
  })
  void aConstraintIsMetOrRemoved(String constraint, String remedy) {
    deploy(web("web:1").constraints(constraint).build());
    allSay(constraint, remedy);
  }

  @Test
  void aReservationThatFitsNowhereIsLowered() {
    deploy(web("web:1").reserving(9_000_000_000L, 0).build());
    allSay("insufficient resources", "docker service update --reserve-cpu");
  }

  @Test
  void aDatabasePinnedToADeadNodeIsPromisedNoOther() {
    deploy(pinned().mounting(Specs.volume("data")));
    first.powerOff();
    run(40);
    allSay("waiting for n1 (down), which has volume data; no other node can take", START_N1);
    says("n1", "heartbeat failure", START_N1);
    run(300);
    allSay("n1 is down", START_N1);
    first.powerOn();
    run(60);
    for (String name : List.of("shop", "web", "web.1", "n1")) {
      assertThat(why(name).nextCommands()).as(name).isEmpty();
    }
  }

  @Test
  void aNodeThatIsDownForItsEngineNeedsThatStarted() {
    first.powerOff();
    run(40);
    MemoryLog log = log();
    NodeCondition stopped =
        NodeCondition.Type.ENGINE_UNAVAILABLE.withMessage("Run \"systemctl start docker\".");
    log.write(
        "node|" + first.id(),
        new Recorded<>(swarm.user(), new NodeEvent.NodeConditionsChanged(List.of(stopped))));

    assertThat(
            new Asking(log, swarm.clock().instant(), HistoryVisibility.ALL)
                .why("n1")
                .nextCommands()
                .getFirst())
        .startsWith("systemctl start docker  # on n1");
  }

  @Test
  void anInterruptedRebootIsResumedAndNotUndoneByHand() {
    NodeSpec spec =
        Specs.node("drain", Map.of(Maintenance.LABEL, "true", Maintenance.REBOOT_LABEL, "mark"));
    long revision = swarm.view().node(first.id()).orElseThrow().value().revision();
    swarm.log().node(first.id(), new NodeCommand.UpdateNode(spec, revision), swarm.user());
    run(5);
    assertThat(why("n1").nextCommands().getFirst()).startsWith("skep reboot");

    first.powerOff();
    run(40);
    assertThat(why("n1").nextCommands().getFirst()).startsWith("skep reboot");
  }

  @Test
  void aDatabaseWhoseNodeWasRemovedHasTwoWaysOut() {
    ServiceSpec database = pinned().mounting(Specs.volume("data"));
    deploy(database.withLabel(DataPolicy.LABEL, "never"));
    first.powerOff();
    run(40);
    swarm.log().node(first.id(), new NodeCommand.RemoveNode(true), swarm.user());
    run(40);
    allSay("waiting for n1 (removed from the swarm)", "docker swarm join-token worker");
    assertThat(why("web").nextCommands())
        .anyMatch(it -> it.startsWith("skep data start-empty web.1 "));

    LocalData data = new LocalData(swarm.view());
    new DataRepairs(data, data.service("web").orElseThrow())
        .startEmpty(1L)
        .events()
        .forEach(event -> swarm.log().recordVolumeData(swarm.newId(), event, swarm.user()));
    run(40);
    assertThat(why("web").nextCommands().getLast()).contains("--constraint-rm node.hostname==n1");
    deploy(web("web:1").mounting(Specs.volume("data")).withLabel(DataPolicy.LABEL, "never"));
    assertThat(why("web").report().reason()).contains("1 of 1");
  }

  @Test
  void duringACountdownTheAdviceStopsIt() {
    ServiceSpec database = web("web:1").mounting(Specs.volume("data"));
    deploy(pinned().mounting(Specs.volume("data")));
    deploy(database);
    first.powerOff();
    run(40);
    assertThat(why("web").report().reason()).contains("starts elsewhere without it at");
    assertThat(why("web").nextCommands())
        .anyMatch(
            it -> it.contains("--label-add io.skep.data.move=never web  # stops the countdown"));
    deploy(database.withLabel(DataPolicy.LABEL, "never"));
    run(600);
    assertThat(why("web").report().reason()).contains("waiting for n1 (down)");
  }

  @Test
  void theOldEntryOfAReinstalledHostIsRemovedAndThenCountsNoMore() {
    deploy(Specs.global("web").image("web:1").build());
    first.powerOff();
    run(40);
    swarm.join(Specs.node("active", Map.of()), Specs.description("n1", 2));
    run(40);
    assertThat(why(first.id().value()).nextCommands())
        .singleElement()
        .asString()
        .startsWith("docker node rm " + first.id());

    swarm.log().node(first.id(), new NodeCommand.RemoveNode(false), swarm.user());
    run(40);
    assertThat(why("web").report().reason()).isEqualTo("2 of 2 tasks run");
  }

  @Test
  void aDrainedNodeIsActivated() {
    deploy(pinned().build());
    swarm
        .log()
        .node(
            first.id(), new NodeCommand.UpdateNode(Specs.node("drain", Map.of()), 1), swarm.user());
    run(60);
    allSay("n1 is drained", "docker node update --availability active n1");
  }

  @Test
  void aSickNodeIsExamined() {
    first.sickWith(NodeCondition.Type.DISK_FULL);
    run(60);
    says("n1", "disk full", "skep doctor  # on n1");
    deploy(pinned().build());
    allSay("disk full", "skep doctor  # on n1");
  }

  private static Specs web(String image) {
    return Specs.replicated("web", 1).image(image);
  }

  private static Specs pinned() {
    return web("web:1").constraints("node.hostname==n1");
  }

  private void deploy(ServiceSpec plain) {
    ServiceSpec spec = plain.withLabel(StackSpec.NAMESPACE, "shop");
    swarm
        .log()
        .service(
            WEB,
            swarm
                .view()
                .service(WEB)
                .<ServiceCommand>map(
                    old -> new ServiceCommand.UpdateService(spec, old.value().revision()))
                .orElse(new ServiceCommand.CreateService(spec)),
            swarm.user());
    run(40);
  }

  private void run(int seconds) {
    swarm.run(Duration.ofSeconds(seconds));
  }

  private void allSay(String cause, String remedy) {
    List.of("shop", "web", "web.1").forEach(name -> says(name, cause, remedy));
  }

  private void says(String name, String cause, String remedy) {
    Diagnosis story = why(name);
    assertThat(story.report().reason()).as(name).containsOnlyOnce(cause);
    assertThat(story.nextCommands()).as(name).last().asString().startsWith(remedy);
  }

  private Optional<Long> offeredByTheDashboard() {
    return RollbackTarget.of(new EventHistory(log()), swarm.view(), WEB).map(Revision::number);
  }

  private Diagnosis why(String name) {
    return new Asking(log(), swarm.clock().instant(), HistoryVisibility.ALL).why(name);
  }

  private MemoryLog log() {
    MemoryLog log = new MemoryLog();
    swarm.log().log().forEach(event -> log.write(event.persistenceId(), event.recorded()));
    return log;
  }

  @ParameterizedTest
  @CsvSource({"crash:1, crash:2", "missing:1, missing:1", "broken:1, sick:1"})
  void aRevisionThatFailsAsWellIsNotOffered(String first, String second) {
    deploy(web(first).build());
    deploy(web(second).reserving(1, 1 << 23).build());
    assertThat(why("web").nextCommands())
        .isNotEmpty()
        .noneMatch(command -> command.contains("rollback"));
  }
}
