package io.skep.api.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.json.DockerMapper;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.socket.HostContainer;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.ComposeStacks;
import io.skep.state.RandomWorld;
import io.skep.state.World;
import io.skep.testbed.LocalDaemon;
import io.skep.testdata.Life;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which task a container's name or ID means, and which containers a service has replaced. */
final class TaskContainerTest {
  private static final ServiceId SERVICE = new ServiceId("s1");
  private static final NodeId HERE = new NodeId("n1");
  private static final NodeId THERE = new NodeId("n2");

  private final World world = new World();
  private ServiceSpec spec = spec("", "Replicated");

  /** Returns the service {@code db} of the Compose file {@code shop}. */
  private static ServiceSpec spec(String aliases, String mode) {
    String json =
        """
        {'Name':'shop_db','Mode':{'%s':{}},
         'Labels':{'com.docker.stack.namespace':'shop','io.skep.format':'compose'},
         'TaskTemplate':{'ContainerSpec':{'Image':'a','Labels':{'io.skep.compose.service':'db'}},
           'Networks':[{'Target':'net','Aliases':[%s]}]}}
        """
            .formatted(mode, aliases.replaceAll("\\S+", "'$0'").replace(' ', ','));
    return DockerMapper.read(LocalDaemon.json(json.replace('\'', '"')), ServiceSpec.class);
  }

  private void task(String id, long slot, NodeId node, String container, TaskState state) {
    if (world.services().isEmpty()) {
      world.swarm(RandomWorld.initialize());
      world.service(SERVICE.value(), new CreateService(spec));
    }
    TaskCreated created =
        new TaskCreated(
            SERVICE,
            "shop_db",
            Objects.requireNonNull(spec.labels()),
            slot,
            null,
            1,
            Objects.requireNonNull(spec.taskTemplate()),
            null,
            TaskState.RUNNING,
            null,
            null);
    world
        .task(id, new CreateTask(created))
        .task(id, new AssignTask(node, status(TaskState.ASSIGNED, ""), null))
        .task(id, new ReportTaskStatus(node, status(state, container)));
  }

  private static TaskStatus status(TaskState state, String container) {
    return new TaskStatus(
        Life.START, state, null, null, new ContainerStatus(container, 0, 0), null);
  }

  private Optional<String> named(String asked) {
    return TaskContainer.named(world.view(), asked, HERE::equals).map(TaskContainer::name);
  }

  @Test
  void containerNameIsThatOfTheFirstSlot() {
    spec = spec.withLabel(ComposeService.CONTAINER_NAME_LABEL, "cafe");
    task("t1", 1, THERE, "aaaa", TaskState.RUNNING);
    task("t2", 2, HERE, "cafe12", TaskState.RUNNING);

    assertThat(named("cafe")).isEqualTo(named("shop_db.1")).hasValue("shop_db.1.t1");
    assertThat(named("shop-db-2")).hasValue("shop_db.2.t2");
    assertThat(named("shop-db-1")).isEmpty();
    assertThat(new DisplayNames(world.view()).newestTaskInSlot("cafe")).hasValue(new TaskId("t1"));
  }

  @ParameterizedTest
  @CsvSource({
    "db shop-db-1, shop-db-1",
    "own db shop-database linked, shop-database",
    "shop-db-1 db linked, shop-db-1",
    "db, db",
    "'', shop-db-1"
  })
  void aStackOfRelease040HasTheNameAmongItsAliases(String aliases, String name) {
    spec = spec(aliases, "Replicated");
    task("t1", 1, HERE, "aaaa", TaskState.RUNNING);

    assertThat(named(name)).hasValue("shop_db.1.t1");
    assertThat(named("linked")).isEmpty();
  }

  @Test
  void theNameOfAGlobalServiceMeansItsTaskOnThisNode() {
    spec = spec("", "Global");
    task("t1", 0, THERE, "aaaa", TaskState.RUNNING);
    task("t2", 0, HERE, "bbbb", TaskState.RUNNING);
    task("t3", 0, new NodeId("n3"), "cccc", TaskState.RUNNING);

    assertThat(named("shop-db-1")).hasValue("shop_db.n1.t2");
    assertThat(TaskContainer.current(world.view(), SERVICE)).hasSize(3);
  }

  @Test
  void aReusedContainerIsThatOfItsNewestTask() {
    task("t1", 1, HERE, "aaaa", TaskState.FAILED);
    task("t2", 1, HERE, "aaaa", TaskState.READY);

    assertThat(TaskContainer.withId(world.view(), "aaaa", HERE::equals).map(TaskContainer::name))
        .isEqualTo(named("shop_db.1.t1"))
        .isEqualTo(named("shop-db-1"))
        .hasValue("shop_db.1.t2");
  }

  @Test
  void aSlotHasOneCurrentContainerUntilItIsScaledAway() {
    task("t1", 1, HERE, "aaaa", TaskState.FAILED);
    task("t2", 1, THERE, "bbbb", TaskState.RUNNING);
    task("t3", 2, HERE, "cccc", TaskState.COMPLETE);
    task("t4", 3, HERE, "dddd", TaskState.RUNNING);
    world.task("t4", new SetDesiredState(TaskState.REMOVE));

    assertThat(TaskContainer.current(world.view(), SERVICE))
        .extracting(TaskContainer::id)
        .containsExactly("bbbb", "cccc");
  }

  private Optional<String> successor(String project, String oneOff, Instant created) {
    Map<String, String> labels =
        Map.of(
            ComposeLabels.PROJECT, project,
            ComposeLabels.SERVICE, "db",
            ComposeLabels.ONE_OFF, oneOff);
    return new ComposeStacks(world.view())
        .replacingService(new HostContainer("0123", "old", labels, false, created));
  }

  @Test
  void aServiceHasTakenThePlaceOfOlderContainersForAsLongAsItExists() {
    task("t1", 1, HERE, "aaaa", TaskState.RUNNING);

    assertThat(successor("shop", "False", Instant.EPOCH)).hasValue("shop_db");
    assertThat(successor("shop", "False", Life.START.plusSeconds(60))).isEmpty();
    assertThat(successor("shop", "True", Instant.EPOCH)).isEmpty();
    assertThat(successor("blog", "False", Instant.EPOCH)).isEmpty();
    world.service(SERVICE.value(), new RemoveService());
    assertThat(successor("shop", "False", Instant.EPOCH)).isEmpty();
  }
}
