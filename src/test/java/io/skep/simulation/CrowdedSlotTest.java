package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Slots of start-first services in which a task waits beside the one that runs. */
final class CrowdedSlotTest extends LawBench {
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final EndpointSpec HOST_PORT =
      new EndpointSpec("vip", List.of(new PortConfig(null, "tcp", 80, 8080L, "host")));

  private final NodeId first = swarm.join("n1", 4, Map.of());

  private static Specs web(String action) {
    return Specs.replicated("web", 1).update(new UpdateConfig(1, 0, action, 0, 0, "start-first"));
  }

  private static ServiceSpec withDeadline(Specs specs) {
    return RolloutLawsTest.within(DEADLINE.toSeconds() + "s", specs);
  }

  private ServiceId start(ServiceSpec spec) {
    ServiceId id = swarm.create(spec);
    swarm.settle(LONG);
    return id;
  }

  private List<Task> runnable(ServiceId id) {
    return swarm.tasks(id).stream().filter(Task::isRunnable).toList();
  }

  @Test
  void aDrainThatFindsNoNodeGoesOnWhenThePlacementIsRelaxed() {
    NodeId second = swarm.join("n2", 4, Map.of());
    Specs web = web("pause").replicas(2);
    ServiceId id = start(web.placement(new Placement(null, null, 1, null)).build());
    swarm.availability(first, "drain");
    swarm.settle(Duration.ofMinutes(1));
    assertThat(runnable(id)).filteredOn(task -> task.state() == TaskState.PENDING).hasSize(1);

    swarm.update(id, web.build());
    swarm.settle(Duration.ofMinutes(1));

    assertThat(runnable(id))
        .hasSize(2)
        .allMatch(task -> task.state() == TaskState.RUNNING && second.equals(task.nodeId()));
  }

  @Test
  void aPausedUpdateLeavesTheNextFreePlaceToTheOldSpec() {
    Specs web = web("pause").endpoint(HOST_PORT);
    ServiceId id = start(withDeadline(web));
    swarm.update(id, withDeadline(web.image("alpine:2")));
    swarm.settle(LONG);
    assertThat(status(id).state()).isEqualTo("paused");

    swarm.availability(swarm.join("n2", 4, Map.of()), "pause");
    swarm.availability(first, "drain");
    swarm.settle(Duration.ofHours(1));
    assertThat(runnable(id))
        .singleElement()
        .matches(task -> task.state() == TaskState.PENDING && task.revision() == 1);

    swarm.availability(first, "active");
    swarm.settle(LONG);
    assertThat(runnable(id))
        .singleElement()
        .matches(task -> task.state() == TaskState.RUNNING && task.revision() == 1);
  }

  @Test
  void aResumedUpdateBeginsNoOtherSlotWhileItWaits() {
    swarm.join("n2", 4, Map.of());
    swarm.join("n3", 4, Map.of());
    Specs web = web("pause").replicas(3).endpoint(HOST_PORT);
    ServiceId id = start(withDeadline(web));

    for (int round = 0; round < 3; round++) {
      swarm.update(id, withDeadline(web.image("alpine:2")));
      swarm.settle(LONG);

      assertThat(status(id).state()).isEqualTo("paused");
      assertThat(runnable(id)).filteredOn(task -> task.state() == TaskState.PENDING).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"alpine:2, completed", "bad:1, paused"})
  void aChangeToStopFirstTakesTheSlotsOneAtATime(String image, String outcome) {
    swarm.join("n2", 4, Map.of());
    swarm.join("n3", 4, Map.of());
    Specs web = web("continue").replicas(3).endpoint(HOST_PORT);
    ServiceId id = start(withDeadline(web));
    swarm.update(id, withDeadline(web.image(image)));
    swarm.settle(LONG);
    assertThat(runnable(id)).hasSize(6);

    swarm.update(
        id,
        withDeadline(web.image(image).update(new UpdateConfig(1, 0, "pause", 0, 0, "stop-first"))));
    for (int step = 0; step < 2_000; step++) {
      swarm.step();
      assertThat(runnable(id)).filteredOn(Task::isRunning).hasSizeGreaterThanOrEqualTo(2);
    }
    swarm.settle(LONG);

    assertThat(status(id).state()).isEqualTo(outcome);
  }

  /** The second update finds the task of the first, which has no node or is rejected each time. */
  @ParameterizedTest
  @CsvSource({
    "pause, alpine:2, paused",
    "continue, alpine:2, completed",
    "pause, bad:1, paused",
    "continue, bad:1, completed"
  })
  void aResumedUpdateHasANewDeadline(String action, String image, String outcome) {
    Specs web = image.equals("bad:1") ? web(action) : web(action).endpoint(HOST_PORT);
    ServiceId id = start(withDeadline(web));
    swarm.update(id, withDeadline(web.image(image)));
    swarm.settle(LONG);

    swarm.update(id, withDeadline(web.image(image)));
    swarm.settle(DEADLINE.minusSeconds(2));
    assertThat(status(id).state()).isEqualTo("updating");

    swarm.settle(LONG);
    assertThat(status(id).state()).isEqualTo(outcome);
    assertThat(running(id)).singleElement().matches(task -> task.revision() == 1);
  }

  @ParameterizedTest
  @CsvSource({"pause, paused", "rollback, rollback_completed"})
  void theDeadlineHoldsForTheReplacementOfATaskThatLostItsNode(String action, String outcome) {
    Specs web = web(action).endpoint(HOST_PORT);
    ServiceId id = start(withDeadline(web));
    NodeId second = swarm.join("n2", 4, Map.of());
    swarm.update(id, withDeadline(web.image("alpine:2")));
    while (swarm.view().tasksOn(second).isEmpty()) {
      swarm.step();
    }

    swarm.expel(second);
    swarm.settle(LONG);

    assertThat(status(id).state()).isEqualTo(outcome);
    assertThat(running(id)).singleElement().matches(task -> task.revision() == 1);
  }
}
