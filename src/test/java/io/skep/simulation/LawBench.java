package io.skep.simulation;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Base of tests with short scenarios in a simulated swarm. */
abstract class LawBench {
  static final Duration LONG = Duration.ofMinutes(10);

  final Simulation swarm;

  LawBench() {
    this(Seeds.generator(7));
  }

  LawBench(RandomGenerator random) {
    swarm = new Simulation(random);
  }

  List<Task> running(ServiceId id) {
    return swarm.tasks(id).stream()
        .filter(task -> task.desired() == TaskState.RUNNING && task.state() == TaskState.RUNNING)
        .toList();
  }

  Set<Long> runningSlots(ServiceId id) {
    return running(id).stream().map(Task::slot).collect(Collectors.toSet());
  }

  UpdateStatus status(ServiceId id) {
    return Objects.requireNonNull(swarm.service(id).updateStatus(), "an update status");
  }

  void killOne(ServiceId id, long slot) {
    swarm.view().tasksOf(id).stream()
        .filter(task -> swarm.view().tasks().get(task).value().slot() == slot)
        .forEach(swarm.agents()::kill);
  }
}
