package io.skep.simulation;

import static io.skep.simulation.ComposeBench.container;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.leader.nodework.ComposeTakeOvers;
import io.skep.model.DeploymentId;
import io.skep.model.data.CopyState;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.ChangedFiles;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.NodeChecks.Hidden;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LocalData;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deployment stops the containers of a Compose project, and starts them on its way back. */
final class StackTakeOverTest {
  private static final String ANONYMOUS = "b".repeat(64);
  private static final String FILES =
      """
      db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}]}
      web: {image: 'web:1', depends_on: {db: {condition: service_started}}}
      """;

  private final ComposeBench bench = new ComposeBench();
  private final SimulatedSwarm swarm = bench.stacks.swarm;
  private final Set<String> running = new HashSet<>(Set.of("s-db-1", "s-web-1"));
  private final List<String> done = new ArrayList<>();
  private boolean obeys = true;

  /** Whether the leader learns what the node has done. */
  private boolean isHeard = true;

  @BeforeEach
  void runProject() {
    SimulatedNodeWork.equip(swarm, this::obey, term -> List.of(new ComposeTakeOvers(term)));
    bench.takesOver = true;
    bench
        .on("n2")
        .has("s_data")
        .containers
        .addAll(
            List.of(
                container("s", "db", "running always", "s_data:/d"),
                container("s", "web", "running no", ANONYMOUS + ":/cache")));
  }

  /** Plays the node of the project. */
  private AgentAnswer obey(SimulatedNode node, AgentQuestion question) {
    var order = (AgentQuestion.ChangeContainer) question;
    String name =
        bench.on("n2").containers.stream()
            .filter(it -> it.id().equals(order.container()))
            .findFirst()
            .orElseThrow()
            .name();
    if (obeys && order.stop() && running.remove(name)) {
      done.add("stop " + name);
    }
    if (obeys && order.start() && running.add(name)) {
      done.add("start " + name + " " + order.restart());
    }
    return obeys && isHeard
        ? new AgentAnswer.ContainerChanged("")
        : AgentAnswer.Unable.NOT_CONNECTED;
  }

  private void assertNoTaskBesideTheProject() {
    if (!running.isEmpty()) {
      assertThat(swarm.view().tasks().values())
          .as("tasks beside the project")
          .noneMatch(it -> it.value().state() == TaskState.RUNNING);
    }
  }

  private Deployment end(DeploymentId id) {
    isHeard = true;
    return bench.stacks.end(id, this::assertNoTaskBesideTheProject);
  }

  @Test
  void withoutTheFlagThePlanNamesItAndTheContainers() {
    bench.takesOver = false;
    assertThat(bench.plan(FILES).problems())
        .singleElement()
        .asString()
        .contains("s-db-1, s-web-1 on n2", "--take-over");
  }

  @Test
  void aNetworkThatOthersUseStaysWhole() {
    bench.on("n2").links.addAll(List.of(link("s-web-1", "front"), link("s-db-1", "s_default")));
    assertThat(bench.plan(FILES).problems()).isEmpty();
    assertThat(bench.plan(FILES).warnings())
        .filteredOn(it -> it.startsWith("network"))
        .singleElement()
        .asString()
        .contains("network front", "if other projects join that");

    bench.on("n2").links.addAll(List.of(link("blog-1", "front"), link("tool", "s_default")));
    assertThat(bench.plan(FILES).problems())
        .hasSize(2)
        .anyMatch(it -> it.matches("network front: .*blog-1 on n2.*name: front and external: true"))
        .anyMatch(it -> it.matches("network s_default: .*tool on n2.*"));
  }

  @Test
  void aNewNetworkDoesNotTakeTheNameOfOneInUse() {
    bench.takesOver = false;
    bench.on("n2").containers.clear();
    bench.on("n3").links.add(link("blog-1", "s_default"));
    assertThat(bench.plan(FILES).problems()).singleElement().asString().contains("blog-1 on n3");
    bench.hidden = Set.of(Hidden.CONTAINERS);
    assertThat(bench.plan(FILES).problems()).singleElement().asString().doesNotContain("blog");
    bench.format = "stack";
    assertThat(bench.plan(FILES).problems()).isEmpty();
  }

  @Test
  void aNamespaceThatOthersUseStaysWhole() {
    bench.on("n2").links.add(new Inventory.Link("s-db-1", "", "", "id-s-web-1"));
    assertThat(bench.plan(FILES).problems()).isEmpty();
    bench.on("n2").links.add(new Inventory.Link("torrent", "", "", "id-s-web-1"));
    assertThat(bench.plan(FILES).problems())
        .singleElement()
        .asString()
        .contains("container s-web-1", "torrent on n2");
  }

  @Test
  void thePlanNamesTheFilesThatStayBehind() {
    List<String> changed =
        List.of(
            "/d", "/d/a", "/etc", "/etc/key", "/etc-old", "/run", "/run/db.pid", "/tmp", "/x.db");
    bench.on("n2").files.add(ChangedFiles.of("id-s-db-1", changed, List.of("/d")));
    bench.on("n2").files.add(new Inventory.OwnFiles("id-s-web-1", List.of(), -1));
    assertThat(bench.plan(FILES).warnings())
        .anyMatch(it -> it.matches("container s-db-1: .*\\(/etc-old, /etc/key, /x.db\\).*"))
        .anyMatch(it -> it.startsWith("container s-web-1: docker diff took too long"));
  }

  @Test
  void thePlanNamesAContainerWhoseNameIsLost() {
    assertThat(bench.plan(FILES).warnings()).noneMatch(it -> it.contains("container_name"));
    FoundContainer db = bench.on("n2").containers.removeFirst();
    bench
        .on("n2")
        .containers
        .add(
            new FoundContainer(
                db.id(),
                "s_db_1",
                db.image(),
                true,
                db.restart(),
                "s",
                db.directory(),
                "db",
                1,
                db.mounts(),
                db.ports()));
    assertThat(bench.plan(FILES).warnings())
        .anyMatch(it -> it.matches("container s_db_1: .* the name s-db-1; .*container_name.*"));
    assertThat(
            bench
                .plan(FILES.replace("db: {image", "db: {container_name: s_db_1, image"))
                .warnings())
        .noneMatch(it -> it.contains("container_name"));
  }

  private static Inventory.Link link(String container, String network) {
    return new Inventory.Link(container, "", network, "");
  }

  @Test
  void aSilentNodeIsNamedAlthoughTheProjectWasFound() {
    bench.on("n3").silent = true;
    assertThat(bench.plan(FILES).problems()).isEmpty();
    assertThat(bench.plan(FILES).warnings())
        .anyMatch(it -> it.startsWith("--take-over: n3 could not be asked (it is down)"));
  }

  @Test
  void aStoppedProjectStillHasItsAnonymousVolumes() {
    bench.takesOver = false;
    bench
        .on("n2")
        .containers
        .replaceAll(it -> container("s", it.service(), "exited no", ANONYMOUS + ":/cache"));
    assertThat(bench.plan(FILES).problems())
        .singleElement()
        .asString()
        .contains("anonymous volumes", "--take-over");
  }

  @Test
  void anonymousVolumesNeedTheRightToUseThem() {
    bench.hidden = Set.of(Hidden.VOLUMES);
    assertThat(bench.plan(FILES).problems()).singleElement().asString().contains("use:volume");
  }

  @Test
  void clientsStopFirstAndAnUndoStartsThemLast() {
    assertThat(bench.stacks.forecast(bench.plan(FILES)).ranToEnd()).isTrue();
    DeploymentId id = bench.stacks.start(bench.plan(FILES));
    isHeard = false;
    swarm.run(Duration.ofSeconds(2));
    assertThat(done).containsExactly("stop s-web-1");
    swarm.killLeader();
    assertThat(end(id).state()).isEqualTo(DeploymentState.SUCCEEDED);
    assertThat(bench.hostsOf("db")).containsExactly("n2");
    assertThat(bench.hostsOf("web")).containsExactly("n2");
    assertThat(bench.stacks.service("web").spec().label(AnonymousVolumes.LABEL))
        .contains("1:/cache=" + ANONYMOUS);

    assertThat(end(bench.stacks.start(bench.completed(bench.stacks.undo(id)))).state())
        .isEqualTo(DeploymentState.SUCCEEDED);
    assertThat(done)
        .containsExactly("stop s-web-1", "stop s-db-1", "start s-db-1 always", "start s-web-1 no");
  }

  @Test
  void aServiceWithoutDataStaysOnTheProjectsHostUntilItIsFreed() {
    runs(container("s", "app", "running always"));
    String app = FILES + "app: {image: 'web:%d', restart: always%s}\n";
    assertThat(bench.plan(app.formatted(1, "")).warnings())
        .contains("s_app: stays on n2, with its project");
    end(bench.stacks.start(bench.plan(app.formatted(1, ""))));
    assertThat(bench.hostsOf("app")).containsExactly("n2");

    bench.takesOver = false;
    bench.on("n2").containers.clear();
    assertThat(bench.plan(app.formatted(1, "")).changes().hasChanges()).isFalse();
    end(bench.stacks.start(bench.plan(app.formatted(2, ""))));
    assertThat(bench.hostsOf("app")).containsExactly("n2");
    bench.stacks.availability(bench.stacks.node("n2"), "drain");
    swarm.run(Duration.ofSeconds(30));
    assertThat(tasks("app").filter(Task::isWanted).map(task -> task.status().err()))
        .containsExactly("waiting for n2 (drained); see the label io.skep.data.on");

    String freed = ", deploy: {labels: {io.skep.data.move: freely}}";
    bench.stacks.start(bench.plan(app.formatted(2, freed)));
    swarm.run(Duration.ofSeconds(60));
    assertThat(bench.hostsOf("app")).hasSize(1).doesNotContain("n2");
  }

  @Test
  void aConstraintThatSendsAServiceAwayGetsAWarning() {
    runs(container("s", "app", "running always"));
    Draft draft =
        bench.plan(
            FILES
                + "app: {image: 'web:1', deploy: {placement: {constraints: [node.hostname==n3]}}}");
    assertThat(draft.problems()).isEmpty();
    assertThat(draft.warnings()).anyMatch(it -> it.startsWith("s_app: it cannot stay on n2"));
  }

  @Test
  void aNewStackNamesASilentNodeThatMayRunTheProject() {
    bench.takesOver = false;
    bench.on("n2").silent = true;
    assertThat(bench.plan("db: {image: 'web:1', restart: always}").warnings())
        .anyMatch(it -> it.startsWith("stack s: n2 could not be asked (it is down); if Compose"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWayBackRemovesADatabaseAfterItsClientsHaveEnded(boolean isUndo) {
    List<Boolean> clientRan = new ArrayList<>();
    swarm.listen(
        (_, _, logged) -> {
          if (logged.recorded().event() instanceof ServiceEvent.ServiceRemoved
              && swarm.view().serviceNamed("s_db").isEmpty()) {
            clientRan.add(tasks("web").anyMatch(task -> !task.state().isTerminal()));
          }
        });
    String failing = "late: {image: 'crash:1', restart: always, depends_on: [web]}";
    DeploymentId id = bench.stacks.start(bench.plan(FILES + (isUndo ? "" : failing)));
    end(id);
    if (isUndo) {
      end(bench.stacks.start(bench.completed(bench.stacks.undo(id))));
    }
    assertThat(clientRan).containsExactly(false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWayBackStartsNoImportThatTheStackHasCompleted(boolean isUndo) {
    runs(container("s", "import", "running no"));
    String files = FILES + "import: {image: 'job:1'}\n";
    String failing = "late: {image: 'crash:1', restart: always, depends_on: [import, web]}";
    DeploymentId id = bench.stacks.start(bench.plan(files + (isUndo ? "" : failing)));
    end(id);
    if (isUndo) {
      swarm.run(Duration.ofSeconds(30));
      end(bench.stacks.start(bench.completed(bench.stacks.undo(id))));
    }
    assertThat(running).containsExactlyInAnyOrder("s-db-1", "s-web-1");
  }

  private void runs(FoundContainer container) {
    bench.on("n2").containers.add(container);
    running.add(container.name());
  }

  private Stream<Task> tasks(String service) {
    return swarm.view().tasks().values().stream()
        .map(Versioned::value)
        .filter(task -> task.serviceName().equals("s_" + service));
  }

  @Test
  void anUndoSaysThatTheProjectWasRemoved() {
    DeploymentId id = bench.stacks.start(bench.plan(FILES));
    end(id);
    bench.on("n2").containers.clear();
    Draft undo = bench.completed(bench.stacks.undo(id));
    assertThat(undo.warnings())
        .anyMatch(it -> it.startsWith("container s-db-1 on n2: removed since"));
    assertThat(undo.changes().starts()).isEmpty();
  }

  @Test
  void anUndoStartsNoContainerOnAVolumeThatIsLost() {
    DeploymentId id = bench.stacks.start(bench.plan(FILES));
    end(id);
    VolumeRecord record = new LocalData(swarm.view()).recordsOf("s_db").getFirst();
    DataEvent seen =
        new DataEvent.VolumeSeen(
            DataEvent.Target.of(record, record.host()), "disk-1", CopyState.REMOVED, false);
    var _ = swarm.users().recordVolumeData("seen", seen, swarm.user());
    assertThat(bench.completed(bench.stacks.undo(id)).problems())
        .singleElement()
        .asString()
        .startsWith("container s-db-1 on n2 would start without its data: volume s_data ")
        .endsWith("see skep why s_db");
  }

  @Test
  void theProjectsOwnSubnetIsRefusedBeforeAnythingStops() {
    bench.stacks.networks = "default: {ipam: {config: [{subnet: 10.55.1.0/24}]}}";
    bench.on("n2").networks.add("10.55.1.0/24");
    assertThat(bench.plan(FILES).problems())
        .singleElement()
        .asString()
        .contains("10.55.1.0/24 is in use by a network of the engine on n2", "stop the project");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 30, 60, 100, 200, 500, 1000, 2000, 3000, 4000})
  void afterACancelAtAnyMomentTheProjectRunsAgain(int millis) {
    DeploymentId id = bench.stacks.start(bench.plan(FILES));
    swarm.run(Duration.ofMillis(millis));
    isHeard = false;
    swarm.run(Duration.ofMillis(Math.min(millis, 1000)));
    bench.stacks.cancel(id, true);
    assertThat(end(id).state()).isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(running).containsExactlyInAnyOrder("s-db-1", "s-web-1");
    assertThat(swarm.view().services()).isEmpty();
  }

  @Test
  void aNodeThatNeverAnswersFailsItWithoutStartingAnything() {
    obeys = false;
    Deployment ended = bench.stacks.end(bench.stacks.start(bench.plan(FILES)));
    assertThat(ended.state()).isEqualTo(DeploymentState.FAILED);
    assertThat(ended.failure().reason()).contains("it is not known to have stopped");
    assertThat(swarm.view().tasks()).isEmpty();
  }
}
