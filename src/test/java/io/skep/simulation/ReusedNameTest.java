package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under all laws, a service with a volume may take the name of one with another mode. */
final class ReusedNameTest {
  private final SimulatedSwarm swarm = new SimulatedSwarm(Seeds.generator(1), 0);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replicasBeginAtOneAfterAServiceWithASlotZero(boolean global) {
    swarm.join(Specs.node("active", Map.of()), Specs.description("n1", 8));
    ServiceId first = run(global ? Specs.global("db") : Specs.job("db", 1, 1));
    assertThat(runningSlots(first)).containsExactly(0L);
    swarm.log().service(first, new ServiceCommand.RemoveService(), swarm.user());
    swarm.run(Duration.ofSeconds(10));

    assertThat(runningSlots(run(Specs.replicated("db", 2)))).containsExactlyInAnyOrder(1L, 2L);
  }

  private ServiceId run(Specs specs) {
    ServiceId id = new ServiceId(swarm.newId());
    ServiceSpec spec = specs.image(Images.GOOD).mounting(Specs.volume("data"));
    swarm.log().service(id, new ServiceCommand.CreateService(spec), swarm.user());
    swarm.run(Duration.ofSeconds(10));
    return id;
  }

  private Stream<Long> runningSlots(ServiceId id) {
    return swarm.view().tasksOf(id).stream()
        .map(task -> swarm.view().task(task).orElseThrow().value())
        .filter(task -> task.state() == TaskState.RUNNING)
        .map(Task::slot);
  }
}
