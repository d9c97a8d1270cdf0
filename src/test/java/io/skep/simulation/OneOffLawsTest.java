package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Decision;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.DrainProgress;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.oneoff.OneOffPlanner;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.testdata.Requests;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The tasks of {@code skep run}. */
final class OneOffLawsTest {
  private static final int SEEDS =
      Math.max(10, Integer.getInteger("skep.simulation.seeds", 200) / 10);
  private static final Duration SETTLED = Duration.ofMinutes(1);

  private final Simulation swarm = new Simulation(Seeds.generator(4));
  private final List<NodeId> nodes =
      Stream.of("a", "b", "c").map(name -> swarm.join(name, 4, Map.of())).toList();
  private int count;

  @Test
  void theLawsHoldUnderFaultsAndNothingIsLeft() {
    Set<String> situations = new HashSet<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      OneOffStory story = new OneOffStory(Seeds.generator(seed));
      assertThatCode(() -> situations.addAll(story.run()))
          .as("seed %d", seed)
          .doesNotThrowAnyException();
    }
    assertThat(situations)
        .containsOnly("attended", "detached", "interrupted", "abandoned", "never started");
  }

  @Test
  void aCommandRunsWhereItsSlotsDataIsOrNotAtAll() {
    ServiceId db = swarm.create(database(3));
    swarm.settle(SETTLED);
    List<Task> replicas = swarm.tasks(db);
    swarm.update(db, database(0));
    swarm.settle(SETTLED);
    NodeId home =
        replicas.stream().filter(task -> task.slot() == 1).findFirst().orElseThrow().nodeId();
    assertThat(run(db, null, null).nodeId()).isEqualTo(home);

    swarm.update(db, database(3));
    for (Task replica : replicas) {
      assertThat(run(db, replica.slot(), null).nodeId()).isEqualTo(replica.nodeId());
      assertThat(run(db, null, replica.nodeId()).slot()).isEqualTo(replica.slot());
    }
    swarm.up(home, false);
    assertThat(decide(db, null, null))
        .asString()
        .containsPattern("volume data is on ., which is down");
  }

  @Test
  void aServiceFindsTheDataThatACommandHasPrepared() {
    ServiceId db = swarm.create(database(0));
    run(db, null, nodes.get(1));
    swarm.update(db, database(1));
    swarm.settle(SETTLED);
    assertThat(swarm.tasks(db)).extracting(Task::nodeId).containsExactly(nodes.get(1));
  }

  @Test
  void aServiceHasOnlySoManyAtOnce() {
    ServiceId db = swarm.create(database(0));
    IntStream.range(0, 32).forEach(_ -> run(db, null, null));
    assertThat(decide(db, null, null)).asString().contains("33 (expected: <= 32)");
  }

  @Test
  void aDrainLetsACommandFinishUntilItsDeadlineAndGlobalTasksLeaveAfterIt() {
    ServiceId agent = swarm.create(Specs.global("agent").build());
    NodeId node = run(agent, null, nodes.getFirst()).nodeId();
    swarm.availability(node, "drain");
    swarm.settle(SETTLED);
    Instant now = swarm.clock().instant();
    OneOffPlanner planner = new OneOffPlanner(_ -> Duration.ofDays(1));
    Plan plan = planner.plan(swarm.view(), agent, now);
    assertThat(plan.commands()).isEmpty();
    assertThat(planner.plan(swarm.view(), agent, plan.wakeAt()).commands()).hasSize(1);
    assertThat(DrainProgress.of(swarm.view(), node, now).orElseThrow().tasks())
        .extracting(DrainProgress.TaskProgress::reason)
        .containsExactly(
            "global services leave last", "it is a command of skep run, and may finish");
    swarm
        .commands()
        .task(
            new TaskId("task1"), new TaskCommand.SetDesiredState(TaskState.SHUTDOWN), swarm.user());
    swarm.settle(SETTLED);
    assertThat(DrainProgress.of(swarm.view(), node, now).orElseThrow().isDone()).isTrue();
  }

  private static ServiceSpec database(int replicas) {
    return Specs.replicated("db", replicas).mounting(Specs.volume("data"));
  }

  private Decision<TaskCreated> decide(
      ServiceId service, @Nullable Long slot, @Nullable NodeId node) {
    RunRequest run = Requests.shell(slot, false);
    return OneOffs.create(swarm.view(), service, new TaskId("task" + ++count), run, node);
  }

  private Task run(ServiceId service, @Nullable Long slot, @Nullable NodeId node) {
    TaskCreated task =
        ((Decision.Accepted<TaskCreated>) decide(service, slot, node)).events().getFirst();
    TaskId id = new TaskId("task" + count);
    swarm.commands().task(id, new TaskCommand.CreateTask(task), swarm.user());
    swarm.commands().task(id, new TaskCommand.SetDesiredState(TaskState.RUNNING), swarm.user());
    swarm.settle(SETTLED);
    return swarm.view().task(id).orElseThrow().value();
  }
}
