package io.skep.orchestrator;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.cluster.ClusterCommand.InitializeSwarm;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.leader.Orchestration;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.DispatcherConfig;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.orchestrator.runtime.Batches;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.AgentMessage.ReportsStored;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskReport;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import io.skep.state.Versioned;
import io.skep.testbed.Wait;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader's actors, with entities in memory and an agent that is controlled by the test. */
@Tag("integration")
final class OrchestratorTest {

  /** A heartbeat interval so long that silent agents do not count as down during a test. */
  private static final Duration RARELY = Duration.ofMinutes(1);

  private final ActorTestKit kit = ActorTestKit.create();
  private final LiveView live = new LiveView();
  private final AtomicReference<Runnable> atNextTask = new AtomicReference<>(() -> {});
  private final InMemoryCommands commands =
      new InMemoryCommands(live) {
        @Override
        public CompletionStage<CommandResult> task(TaskId id, TaskCommand command, Meta meta) {
          atNextTask.getAndSet(() -> {}).run();
          return super.task(id, command, meta);
        }
      };
  private final IdSource ids = new IdSource(Seeds.generator(1));
  private final NodeId node = new NodeId(ids.next());
  private final TestProbe<AgentMessage> agent = kit.createTestProbe();
  private final Map<TaskId, AssignedTask> told = new HashMap<>();
  private ActorRef<DispatcherMessage> leader;
  private long batch;

  /**
   * Creates a swarm with a node that is down after three of these intervals without a heartbeat.
   */
  private void start(Duration heartbeat) {
    commands.cluster(new InitializeSwarm(swarm(heartbeat)), user());
    commands.node(
        node,
        new NodeCommand.JoinNode(Specs.node("active", Map.of()), null, Specs.status(false), null),
        user());
    leader = lead(7);
  }

  private ActorRef<DispatcherMessage> lead(long term) {
    return kit.spawn(Orchestration.create(live, commands, ids, term), "term" + term);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private static SwarmInitialized swarm(Duration heartbeat) {
    SwarmSpec spec =
        new SwarmSpec(
            "default",
            Map.of(),
            null,
            null,
            new DispatcherConfig(heartbeat.toNanos()),
            null,
            null,
            null);
    Sealed none = new Sealed("");
    return new SwarmInitialized(
        new ClusterId("c"), spec, new TlsInfo("", "", ""), none, none, none, null, 24, 4789);
  }

  private Meta user() {
    return new Meta(Instant.now(), Principal.user("root", 0), Cause.command(ids.next(), "a test"));
  }

  private ServiceId create(ServiceSpec spec) {
    ServiceId id = new ServiceId(ids.next());
    commands.service(id, new ServiceCommand.CreateService(spec), user());
    return id;
  }

  private void register() {
    leader.tell(new DispatcherMessage.Register(node, Specs.description("n1", 4), agent.ref()));
    told.clear();
    Assignments all = next();
    assertThat(all.complete()).isTrue();
  }

  /** Returns the next assignments, and records them. */
  private Assignments next() {
    return note(agent.expectMessageClass(Assignments.class, Wait.TIMEOUT));
  }

  /**
   * Waits for an acknowledgement. Assignments that result from the reports may arrive before or
   * after it.
   */
  private void awaitStored(long expected) {
    while (true) {
      switch (agent.receiveMessage(Wait.TIMEOUT)) {
        case Assignments orders -> note(orders);
        case ReportsStored stored -> {
          assertThat(stored.batch()).isEqualTo(expected);
          return;
        }
        default -> throw new AssertionError("neither orders nor word of reports");
      }
    }
  }

  private Assignments note(Assignments orders) {
    orders.tasks().forEach(task -> told.put(task.id(), task));
    orders.dropped().forEach(told::remove);
    return orders;
  }

  private AssignedTask awaitTask(TaskState desired) {
    while (told.values().stream().noneMatch(task -> task.desired() == desired)) {
      next();
    }
    return told.values().stream()
        .filter(task -> task.desired() == desired)
        .findFirst()
        .orElseThrow();
  }

  private void report(AssignedTask task, TaskState... states) {
    List<TaskReport> reports =
        java.util.Arrays.stream(states)
            .map(
                state ->
                    new TaskReport(
                        task.id(),
                        new TaskStatus(
                            Instant.now(),
                            state,
                            state.toString(),
                            null,
                            null,
                            new PortStatus(null)),
                        task.causeIndex()))
            .toList();
    leader.tell(new DispatcherMessage.Reports(node, ++batch, reports, agent.ref()));
  }

  private Task task(TaskId id) {
    return Objects.requireNonNull(live.current().tasks().get(id), "the task").value();
  }

  @Test
  void aServiceIsPlacedSentReportedAndRemoved() {
    start(RARELY);
    register();
    await().until(() -> live.current().node(node).orElseThrow().value().isReady());
    ServiceId id = create(Specs.replicated("web", 1).build());
    AssignedTask task = awaitTask(TaskState.RUNNING);
    assertThat(task.name()).isEqualTo("web.1." + task.id());
    assertThat(task.status().state()).isEqualTo(TaskState.ASSIGNED);
    assertThat(task.status().message()).isEqualTo("scheduler assigned task to node");
    report(task, TaskState.PREPARING, TaskState.READY, TaskState.STARTING, TaskState.RUNNING);
    awaitStored(1);
    assertThat(task(task.id()).state()).isEqualTo(TaskState.RUNNING);

    commands.service(id, new ServiceCommand.RemoveService(), user());
    AssignedTask removed = awaitTask(TaskState.REMOVE);
    report(removed, TaskState.SHUTDOWN);
    awaitStored(2);
    while (!told.isEmpty()) {
      next();
    }
    await().until(() -> live.current().tasks().isEmpty());
  }

  @Test
  void everythingHasACauseThatLeadsToAUser() {
    start(RARELY);
    register();
    ServiceId id = create(Specs.replicated("web", 1).build());
    AssignedTask task = awaitTask(TaskState.RUNNING);
    report(task, TaskState.RUNNING);
    awaitStored(1);
    long index = live.current().task(task.id()).map(Versioned::index).orElseThrow();
    for (int steps = 0; steps < 4; steps++) {
      var event = commands.log().get((int) index - 1);
      var cause = event.recorded().meta().cause();
      if (cause.eventIndex().isEmpty()) {
        assertThat(event.id()).isEqualTo(id.value());
        return;
      }
      index = cause.eventIndex().getAsLong();
    }
    assertThat(index).as("a chain of at most four").isZero();
  }

  @Test
  void aFailedTaskIsPreparedAgainAndRunsAfterItsDelay() {
    start(RARELY);
    register();
    create(
        Specs.replicated("web", 1)
            .restart("any", Duration.ofMillis(700), 0, Duration.ZERO)
            .build());
    AssignedTask first = awaitTask(TaskState.RUNNING);
    report(first, TaskState.RUNNING);
    Instant failed = Instant.now();
    told.remove(first.id());
    report(first, TaskState.FAILED);
    awaitStored(1);
    awaitStored(2);
    AssignedTask waiting = awaitTask(TaskState.READY);
    assertThat(waiting.id()).isNotEqualTo(first.id());
    AssignedTask second = awaitTask(TaskState.RUNNING);
    assertThat(second.id()).isEqualTo(waiting.id());
    assertThat(Duration.between(failed, Instant.now())).isGreaterThan(Duration.ofMillis(700));
  }

  @Test
  void aSilentNodeGoesDownAndComesBackWhenItSpeaks() {
    start(Duration.ofSeconds(1));
    register();
    await()
        .until(
            () ->
                live.current().node(node).map(Versioned::value).filter(Node::isReady).isPresent());
    await().until(() -> live.current().node(node).orElseThrow().value().isDown());
    assertThat(live.current().node(node).orElseThrow().value().status().message())
        .startsWith("heartbeat failure: silent for ");
    // On a busy machine it may have gone down twice, and must then stay up for a while first.
    await()
        .until(
            () -> {
              leader.tell(new DispatcherMessage.Heartbeat(node, agent.ref()));
              return live.current().node(node).orElseThrow().value().isReady();
            });
  }

  @Test
  void aNewLeaderTellsEverythingAndGoesOn() {
    start(RARELY);
    register();
    create(Specs.replicated("web", 1).build());
    AssignedTask task = awaitTask(TaskState.RUNNING);
    report(task, TaskState.RUNNING);
    awaitStored(1);
    int events = commands.size();
    kit.stop(leader);
    leader = lead(8);
    leader.tell(new DispatcherMessage.Register(node, Specs.description("n1", 4), agent.ref()));
    Assignments all = next();
    assertThat(all.term()).isEqualTo(8);
    assertThat(all.complete()).isTrue();
    assertThat(all.tasks()).extracting(AssignedTask::id).containsExactly(task.id());
    assertThat(commands.size()).as("nothing is written by a change of leaders").isEqualTo(events);
  }

  @Test
  void largeServicesTakeTurnsAndEachSlotGetsOneTask() {
    start(RARELY);
    register();
    for (int i = 0; i < 5; i++) {
      create(Specs.replicated("web" + i, 700).build());
    }

    while (told.size() < 3_500) {
      next();
    }

    assertThat(told.values().stream().map(task -> task.serviceName() + "." + task.slot()))
        .doesNotHaveDuplicates();
    assertThat(live.current().tasks()).hasSize(3_500);
  }

  /** All 30,000 tasks of a typing error were created before its correction was looked at. */
  @Test
  void aLongPlanEndsWhenItsServiceChanges() {
    start(RARELY);
    ServiceId id = new ServiceId(ids.next());
    Meta user = user();
    atNextTask.set(() -> commands.service(id, new ServiceCommand.RemoveService(), user));
    commands.service(
        id, new ServiceCommand.CreateService(Specs.replicated("typo", 3_000).build()), user);

    await().until(() -> created() > 0 && live.current().tasks().isEmpty());

    assertThat(created()).isEqualTo(Batches.MAX_SIZE);
  }

  private long created() {
    return commands.log().stream()
        .filter(each -> each.recorded().event() instanceof TaskEvent.TaskCreated)
        .count();
  }

  @Test
  void aTaskIsReplacedIfItsNodeWentDownAfterTheSchedulerChoseIt() {
    start(RARELY);
    create(Specs.replicated("web", 1).build());
    await()
        .until(
            () ->
                live.current().tasks().values().stream()
                    .anyMatch(task -> task.value().status().err() != null));
    TaskId id = live.current().tasks().keySet().iterator().next();
    TaskStatus assigned = new TaskStatus(Instant.now(), TaskState.ASSIGNED, "", null, null, null);

    commands.task(
        id,
        new TaskCommand.AssignTask(
            node, assigned, null, new SchedulingRound(1, 0), null, List.of(), List.of()),
        user());

    await().until(() -> task(id).desired() == TaskState.SHUTDOWN);
  }
}
