package io.skep.simulation;

import static io.skep.simulation.StackBench.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Decision;
import io.skep.model.DeploymentId;
import io.skep.model.LeftData;
import io.skep.model.TaskId;
import io.skep.model.inventory.Inventories;
import io.skep.model.spec.TaskState;
import io.skep.model.stack.ProjectOrigin;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.NodeChecks;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.testdata.Requests;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What deployments do with volumes. */
final class StackVolumesTest {
  private static final String STARTS_EMPTY = "would start with an empty volume";

  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void thePlanNamesASingleReplicaThatWouldStartEmptyAndAStartFirstOnAVolume() {
    String db =
        "db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}], deploy: {%s}}";
    String never = "labels: {io.skep.data.move: never}";
    String startFirst = "update_config: {order: start-first}";
    assertThat(bench.draft(db.formatted("")).warnings())
        .singleElement()
        .asString()
        .startsWith("s_db " + STARTS_EMPTY);
    for (String safe :
        List.of(never, "labels: {io.skep.data.move: 1h}", "replicas: 2", "mode: global")) {
      assertThat(bench.draft(db.formatted(safe)).warnings()).as(safe).isEmpty();
    }
    assertThat(others(bench.draft(db.formatted(startFirst)).warnings()))
        .singleElement()
        .asString()
        .contains("two tasks run the same program on the volume s_data");
    assertThat(bench.draft(db.formatted(startFirst + ", " + never)).warnings())
        .singleElement()
        .asString()
        .contains("the old task stops first");
  }

  @Test
  void thePlanWarnsOfAVolumeAtAnotherPath() {
    String db =
        "db: {image: 'web:1', volumes: [{type: volume, source: data, target: /var/lib/%s/data}]}";
    bench.deploy(db.formatted("postgresql"));
    assertThat(others(bench.draft(db.formatted("postgres")).warnings()))
        .singleElement()
        .asString()
        .contains("no longer mounts the volume s_data at /var/lib/postgresql/data");
  }

  @Test
  void aPlanThatIsRefusedForLostDataNamesTheWayOut() {
    String db =
        "db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}], deploy: {labels: {io.skep.data.move: never}}}";
    bench.deploy(db);
    bench.remove("db");
    bench.availability(
        bench.swarm.view().shared().homes().of("s_db").get(1L).homes().getFirst().node(), "drain");
    assertThat(bench.forecast(bench.draft(db)).refusals())
        .singleElement()
        .asString()
        .contains("--allow-pending", "skep data start-empty s_db.1");
  }

  @Test
  void servicesThatComeBackTogetherTakeNoVolumeOverFromEachOther() {
    String user =
        "%s: {image: 'web:1', command: [%1$s], volumes: [{type: volume, source: data, target: /d}], deploy: {placement: {constraints: [%s]}}}";
    bench.deploy(user.formatted("db", "node.hostname==n1"));
    bench.remove("db");
    bench.swarm.run(Duration.ofSeconds(30));
    String backup = user.formatted("backup", "node.hostname==n2");
    bench.deploy(backup.replace("deploy: {", "deploy: {labels: {io.skep.data.move: freely}, "));
    bench.remove("backup");
    bench.swarm.run(Duration.ofSeconds(30));
    String both = user.formatted("db", "") + "\n" + backup;
    assertThat(bench.draft(both).problems()).isEmpty();
  }

  /** Leaves out the warning that each single replica with a volume and no label gets. */
  static List<String> others(List<String> warnings) {
    return warnings.stream().filter(each -> !each.contains(STARTS_EMPTY)).toList();
  }

  @Test
  void thePlanNamesDataThatStaysBehind() {
    String db =
        "db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}], deploy: {placement: {constraints: ['node.hostname==n1']}}}";
    bench.deploy(db);
    assertThat(others(bench.draft(CHAIN).warnings()))
        .containsExactly("s_db leaves the volume s_data behind on n1; it is not deleted");
    assertThat(bench.forecast(bench.draft(db.replace("n1", "n2"))).taskActions().get("s_db"))
        .flatMap(Forecast.Action::volumesLeftBehind)
        .extracting(LeftData::hostname)
        .containsExactly("n1");
  }

  /** The new service started beside the old one, and two PostgreSQL servers ruined their files. */
  @Test
  void aRenamedDatabaseGetsItsVolumeAloneAndOnItsNode() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    String renamed = StackBench.DATABASE.formatted("pg", "web:2");
    assertThat(bench.draft(renamed.replace("==n1", "!=n3")).problems())
        .singleElement()
        .asString()
        .contains("constrain it to n1");
    bench.prunes = false;
    assertThat(bench.draft(renamed).problems())
        .singleElement()
        .asString()
        .contains("beside s_db", "--prune");
    bench.prunes = true;
    assertThat(others(bench.draft(renamed).warnings()))
        .containsExactly("s_pg takes the volume s_data over from s_db, whose tasks stop first");
    assertThat(bench.end(bench.startedFor(0, renamed.replace("web:2", "crash:2"))).state())
        .isEqualTo(DeploymentState.ROLLED_BACK);
    bench.deploy(bench.undo(bench.deploy(renamed)));
    bench.deploy(
        bench.undo(
            bench.deploy(
                renamed
                    + "db: {image: 'web:1', deploy: {update_config: {order: start-first}, placement: {constraints: ['node.hostname==n1']}}}")));
  }

  @Test
  void aVolumeThatIsSharedAcrossNodesIsNamed() {
    String two =
        StackBench.DATABASE.formatted("a", "web:1") + StackBench.DATABASE.formatted("b", "web:2");
    assertThat(others(bench.draft(two).warnings())).isEmpty();
    assertThat(others(bench.draft(two.replace("web:2", "web:1")).warnings()))
        .singleElement()
        .asString()
        .contains("s_a and s_b run the same program on the volume s_data");
    assertThat(
            others(
                new NodeChecks(
                        bench.draft(two.replace("==n1", "!=n1")),
                        new ProjectOrigin("s", "/srv/s", Set.of(), ""),
                        false,
                        Set.of())
                    .completeDraft(Inventories.NONE)
                    .warnings()))
        .singleElement()
        .asString()
        .contains("s_a and s_b", "each node has its own");
  }

  @Test
  void tasksThatAreAboutToEndRefuseNothing() {
    String db = StackBench.DATABASE.formatted("db", "web:1");
    bench.deploy(db);
    bench.remove("db");
    bench.deploy(db);
  }

  /** Only services that the same deployment pruned were awaited, so two servers had the files. */
  @ParameterizedTest
  @ValueSource(strings = {"db", "pg"})
  void aNewServiceWaitsForTheContainersOfOneThatWasRemovedBefore(String name) {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    var old = bench.swarm.view().tasksOf(bench.id("db"));
    bench.remove("db");
    Draft draft = bench.draft(StackBench.DATABASE.formatted(name, "web:2"));
    assertThat(bench.forecast(draft).refusals()).isEmpty();
    List<Boolean> wasAlone = atEachCreation(old::contains);
    assertThat(bench.end(bench.start(draft)).state()).isEqualTo(DeploymentState.SUCCEEDED);
    assertThat(wasAlone).containsExactly(true);
  }

  @Test
  void aRenameInTwoStepsDoesNotMissTheData() {
    String anywhere = StackBench.DATABASE.replace("==n1", "!=n3");
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    bench.deploy(CHAIN);
    assertThat(bench.draft(anywhere.formatted("db", "web:1")).problems()).isEmpty();
    assertThat(bench.draft(anywhere.formatted("pg", "web:1")).problems())
        .singleElement()
        .asString()
        .contains("over from s_db", "constrain it to n1");
    bench.deploy(StackBench.DATABASE.formatted("pg", "web:1"));
    bench.deploy(CHAIN);
    assertThat(bench.draft(anywhere.formatted("db", "web:1")).problems()).isEmpty();
  }

  @Test
  void aRenameWithAnotherImageNeedsPruningToo() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    bench.prunes = false;
    String renamed = StackBench.DATABASE.formatted("pg", "slow:1");
    assertThat(bench.draft(renamed).problems()).singleElement().asString().contains("--prune");
    Draft backup = bench.draft(renamed.replace("target: /d", "target: /backup"));
    assertThat(backup.problems()).isEmpty();
    assertThat(others(backup.warnings())).anyMatch(each -> each.contains("s_data beside s_db"));
  }

  /** Under a new name of the stack, a second database opened the volume of the first. */
  @Test
  void anotherStackStartsNoSecondInstanceOnAVolume() {
    DeploymentSpec other = new DeploymentSpec("t", "", "", null, 120, false, true);
    String db = StackBench.DATABASE.formatted("db", "web:1");
    bench.deploy(db);
    assertThat(bench.draft(other, "one", db).problems())
        .singleElement()
        .asString()
        .contains("t_db: it would write to s_data beside s_db; if it replaces");
    Draft backup = bench.draft(other, "one", db.replace("web:1", "slow:1"));
    assertThat(backup.problems()).isEmpty();
    assertThat(others(backup.warnings())).singleElement().asString().contains("beside s_db");
    bench.remove("db");
    assertThat(bench.draft(other, "one", db.replace("==n1", "!=n3")).problems())
        .singleElement()
        .asString()
        .contains("constrain it to n1");
    bench.deploy(bench.draft(other, "one", db));
  }

  @Test
  void theUndoOfAnEarlierRenameStartsNoSecondInstance() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    DeploymentId first = bench.deploy(StackBench.DATABASE.formatted("pg", "web:1"));
    bench.deploy(StackBench.DATABASE.formatted("postgres", "web:1"));
    assertThat(bench.undo(first).problems())
        .singleElement()
        .asString()
        .contains("s_db: it would write to s_data beside s_postgres");
  }

  /** The new service started while a command of the old one still had the files. */
  @Test
  void aRenameWaitsForTheCommandsOfTheOldService() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    bench.edit("db", spec -> spec.withMode(Specs.replicated("", 0).mode()));
    bench.swarm.run(Duration.ofSeconds(30));
    TaskId command = new TaskId(bench.swarm.newId());
    RunRequest run = Requests.shell(null, true);
    var created =
        (Decision.Accepted<TaskCreated>)
            OneOffs.create(bench.swarm.view(), bench.id("db"), command, run, null);
    bench
        .swarm
        .log()
        .task(command, new CreateTask(created.events().getFirst()), bench.swarm.user());
    bench.swarm.log().task(command, new SetDesiredState(TaskState.COMPLETE), bench.swarm.user());
    bench.swarm.run(Duration.ofSeconds(10));
    assertThat(Past.task(bench.swarm.view(), command).state()).isEqualTo(TaskState.RUNNING);
    List<Boolean> wasAlone = atEachCreation(command::equals);
    bench.deploy(StackBench.DATABASE.formatted("pg", "web:1"));
    assertThat(wasAlone).containsExactly(true);
  }

  /** Notes for each new service whether these tasks had ended by then. */
  private List<Boolean> atEachCreation(Predicate<TaskId> old) {
    List<Boolean> hadEnded = new ArrayList<>();
    bench.swarm.listen(
        (before, _, logged) -> {
          if (logged.recorded().event() instanceof ServiceCreated) {
            hadEnded.add(
                before.tasks().keySet().stream()
                    .filter(old)
                    .allMatch(task -> Past.task(before, task).state().isTerminal()));
          }
        });
    return hadEnded;
  }

  @Test
  void aHostPathThatChangesHandsIsNamed() {
    String db =
        StackBench.DATABASE.replace("type: volume, source: data", "type: bind, source: /srv");
    bench.deploy(db.formatted("db", "web:1"));
    String renamed = db.formatted("pg", "web:1");
    String taken = "s_pg takes the host path /srv over from s_db, whose tasks stop first";
    assertThat(others(bench.draft(renamed).warnings())).containsExactly(taken);
    assertThat(others(bench.draft(renamed.replace("n1", "n2")).warnings()))
        .containsExactly(taken + "; it may start on another node than n1");
  }

  @Test
  void aRenameNamesTheNodeThatCannotConfirmTheStop() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    bench.swarm.nodes().stream()
        .filter(node -> node.id().equals(bench.node("n1")))
        .forEach(SimulatedNode::powerOff);
    DeploymentId id = bench.startedFor(0, StackBench.DATABASE.formatted("pg", "web:1"));
    assertThat(bench.end(id).failure().reason()).endsWith("its volume; n1 does not answer");
  }
}
