package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.ServicePlanner;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What may interrupt an update. Most cases were found by a seed of the simulation. */
final class InterruptedUpdateTest {
  private static final Duration LONG = Duration.ofMinutes(3);
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final Simulation swarm = new Simulation(Seeds.generator(11));

  private List<Task> running(ServiceId id) {
    return swarm.tasks(id).stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }

  /**
   * If the leader fails after it has told the failed task to stop, but before it has paused the
   * update, the next leader must not continue the update (seed 412330).
   */
  @Test
  void anUpdateThatHasFailedGoesNoFurtherUnderTheNextLeader() {
    swarm.join("n1", 4, Map.of());
    Specs web =
        Specs.replicated("web", 3).update(new UpdateConfig(1, 0, "pause", SECOND, 0, "stop-first"));
    ServiceId id = swarm.create(web.build());
    swarm.settle(LONG);
    swarm.update(id, web.image("bad:1").build());
    while (swarm.tasks(id).stream().noneMatch(task -> task.state() == TaskState.REJECTED)) {
      swarm.step();
    }
    TaskId failed =
        swarm.view().tasksOf(id).stream()
            .filter(
                task -> swarm.view().task(task).orElseThrow().value().state() == TaskState.REJECTED)
            .findFirst()
            .orElseThrow();
    swarm.commands().task(failed, new SetDesiredState(TaskState.SHUTDOWN), swarm.user());
    swarm.settle(LONG);
    assertThat(Objects.requireNonNull(swarm.service(id).updateStatus()).state())
        .isEqualTo("paused");
    assertThat(running(id)).hasSize(2).allMatch(task -> task.revision() == 1);
  }

  /** Otherwise the old task would run beside the new one for as long as the node is paused. */
  @Test
  void aNodePausedAmidAStartFirstUpdateKeepsOneTaskOfAGlobalService() {
    NodeId node = swarm.join("n1", 4, Map.of());
    Specs agent =
        Specs.global("agent").update(new UpdateConfig(1, 0, "pause", SECOND, 0, "start-first"));
    ServiceId id = swarm.create(agent.build());
    swarm.settle(LONG);
    swarm.update(id, agent.image("alpine:2").build());
    while (running(id).size() < 2) {
      if (!swarm.step()) {
        swarm.clock().advance(Duration.ofSeconds(1));
      }
    }
    swarm.availability(node, "pause");
    swarm.settle(LONG);
    assertThat(running(id)).singleElement().matches(task -> task.revision() == 2);
    swarm.update(id, agent.image("alpine:3").build());
    swarm.settle(LONG);
    assertThat(running(id)).singleElement().matches(task -> task.revision() == 2);
    swarm.availability(node, "active");
    swarm.settle(LONG);
    assertThat(running(id)).singleElement().matches(task -> task.revision() == 3);
  }

  /**
   * After a pause caused by the deadline, the new task may still start. Then the old one must stop.
   */
  @Test
  void aPausedStartFirstUpdateStopsTheOldTaskOnceTheNewOneHasProvedItself() {
    swarm.join("n1", 4, Map.of());
    Specs web = Specs.replicated("web", 2).update(startFirst("pause", 2));
    ServiceId id = swarm.create(web.build());
    swarm.settle(LONG);
    Specs elsewhere = web.image("alpine:2").constraints("node.hostname!=n1");
    swarm.update(id, RolloutLawsTest.within("10s", elsewhere));
    swarm.settle(LONG);
    assertThat(state(id)).isEqualTo("paused");
    assertThat(running(id)).hasSize(2).allMatch(task -> task.revision() == 1);
    swarm.join("n2", 4, Map.of());
    swarm.settle(LONG);
    assertThat(state(id)).isEqualTo("paused");
    assertThat(running(id)).hasSize(2).allMatch(task -> task.revision() == 2);
  }

  /** This is the purpose of start-first (seeds 423784 and 429227). */
  @Test
  void aPausedStartFirstUpdateKeepsTheOldTaskBesideOneThatFailsAgainAndAgain() {
    swarm.join("n1", 4, Map.of());
    Specs web = Specs.replicated("web", 2).update(startFirst("pause", 1));
    ServiceId id = swarm.create(RolloutLawsTest.within("1m", web));
    swarm.settle(LONG);
    swarm.update(id, RolloutLawsTest.within("1m", web.image("bad:1")));
    swarm.settle(LONG.multipliedBy(5));
    while (swarm.tasks(id).stream().filter(Task::isRunnable).count() < 3) {
      if (!swarm.step()) {
        swarm.clock().advance(Duration.ofSeconds(1));
      }
    }
    assertThat(state(id)).isEqualTo("paused");
    assertThat(running(id)).hasSize(2).allMatch(task -> task.revision() == 1);
    assertThat(new ServiceConvergence(swarm.view(), id).problems()).isEmpty();
  }

  /** The leader has created the replacement, but has not told the old task to stop. */
  @Test
  void aRestartThatWasStoredInPartIsNoUpdate() {
    NodeId lost = swarm.join("n1", 4, Map.of());
    ServiceId id = swarm.create(Specs.replicated("web", 1).build());
    swarm.settle(LONG);
    swarm.join("n2", 4, Map.of());
    swarm.up(lost, false);
    storeOfNextPlan(id, TaskCommand.CreateTask.class);
    assertThat(swarm.tasks(id)).hasSize(2).allMatch(Task::isRunnable);

    swarm.settle(LONG);

    assertThat(swarm.service(id).updateStatus()).isNull();
    assertThat(swarm.tasks(id))
        .filteredOn(Task::isRunnable)
        .singleElement()
        .matches(task -> task.state() == TaskState.RUNNING && !lost.equals(task.nodeId()));
  }

  /** The leader has replaced the only task, but has not stored that an update began. */
  @Test
  void anUpdateWhoseStatusWasNotStoredStillRollsBack() {
    swarm.join("n1", 4, Map.of());
    Specs web =
        Specs.replicated("web", 1)
            .update(new UpdateConfig(1, 0, "rollback", SECOND, 0, "stop-first"));
    ServiceId id = swarm.create(web.build());
    swarm.settle(LONG);
    swarm.update(id, web.image("bad:1").build());
    storeOfNextPlan(id, TaskCommand.class);

    swarm.settle(LONG);

    assertThat(swarm.service(id).spec()).isEqualTo(web.build());
    assertThat(state(id)).isEqualTo("rollback_completed");
  }

  /** A plan for fewer replicas has removed a new task, and the slot is needed again. */
  @Test
  void aNewTaskThatIsScaledAwayFailsNoUpdate() {
    swarm.join("n1", 4, Map.of());
    Specs web =
        Specs.replicated("web", 3)
            .update(new UpdateConfig(1, 0, "pause", 30 * SECOND, 0, "stop-first"));
    ServiceId id = swarm.create(web.build());
    swarm.settle(LONG);
    swarm.update(id, web.image("alpine:2").build());
    while (running(id).stream().noneMatch(task -> task.revision() == 2)) {
      if (!swarm.step()) {
        swarm.clock().advance(Duration.ofSeconds(1));
      }
    }
    TaskId removed =
        swarm.view().tasksOf(id).stream()
            .filter(task -> swarm.view().task(task).orElseThrow().value().revision() == 2)
            .findFirst()
            .orElseThrow();
    swarm.commands().task(removed, new SetDesiredState(TaskState.REMOVE), swarm.user());
    while (swarm.view().task(removed).orElseThrow().value().state() == TaskState.RUNNING) {
      swarm.agents().step();
    }

    swarm.settle(LONG);

    assertThat(state(id)).isEqualTo("completed");
    assertThat(running(id)).hasSize(3).allMatch(task -> task.revision() == 2);
  }

  /** Stores only these commands of the next plan, like a leader that stops amid them. */
  private void storeOfNextPlan(ServiceId id, Class<? extends TaskCommand> stored) {
    new ServicePlanner(() -> new TaskId("replacement"))
        .plan(swarm.view(), id, swarm.clock().instant())
        .commands()
        .forEach(
            order -> {
              if (order instanceof PlannedCommand.ToTask to && stored.isInstance(to.command())) {
                swarm.commands().task(to.id(), to.command(), swarm.user());
              }
            });
  }

  private static UpdateConfig startFirst(String action, long atOnce) {
    return new UpdateConfig(atOnce, 0, action, SECOND, 0, "start-first");
  }

  private String state(ServiceId id) {
    return String.valueOf(Objects.requireNonNull(swarm.service(id).updateStatus()).state());
  }
}
