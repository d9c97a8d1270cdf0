package io.skep.simulation;

import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.orchestrator.oneoff.RunOutcome;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.testdata.Requests;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients run commands, and some vanish at any step, while leaders, nodes and messages fail. */
final class OneOffStory {
  private final SimulatedSwarm swarm;
  private final Chance chance;
  private final Hosts hosts;
  private final Leases leases;
  private final Set<ServiceId> services = new LinkedHashSet<>();
  private final Set<TaskId> present = new LinkedHashSet<>();
  private final Set<TaskId> detached = new HashSet<>();
  private final Set<TaskId> started = new HashSet<>();
  private final Set<TaskId> excused = new HashSet<>();
  private final Set<String> situations = new HashSet<>();

  OneOffStory(RandomGenerator random) {
    swarm = new SimulatedSwarm(random, 0);
    chance = swarm.chance();
    hosts = new Hosts(swarm);
    leases =
        new Leases(() -> Duration.between(VirtualClock.START, swarm.time().instant()).toNanos());
    swarm.equipLeaders(leader -> leader.add(leases.startTerm(), leader.commands()));
    swarm.listen(this::check);
  }

  /** Throws {@link LawBroken}; returns the situations that have occurred. */
  Set<String> run() {
    IntStream.range(0, 3).forEach(_ -> hosts.join());
    Stream.of(
            Specs.replicated("web", chance.below(3)).image(Images.GOOD),
            Specs.global("agent").image(Images.GOOD),
            Specs.job("job", 1, 1).image(Images.GOOD_JOB))
        .forEach(this::create);
    hosts.darken();
    for (int round = 0; round < 40; round++) {
      act();
      attend(chance.any(1, 1, 2, 10));
    }
    hosts.makePeace();
    attend(45);
    nothingIsAbandoned();
    present.clear();
    List.copyOf(services).forEach(this::remove);
    Convergence.await(swarm, services);
    return situations;
  }

  private void create(Specs specs) {
    ServiceId id = new ServiceId(swarm.newId());
    services.add(id);
    swarm.log().service(id, new ServiceCommand.CreateService(specs.build()), swarm.user());
  }

  private void remove(ServiceId id) {
    services.remove(id);
    swarm.log().service(id, new ServiceCommand.RemoveService(), swarm.user());
  }

  private void act() {
    int act = chance.below(30);
    if (act < Hosts.FAULTS) {
      hosts.fail(act);
    } else if (act == 12) {
      hosts.changeAvailability();
    } else if (act == 13 && services.size() > 1) {
      remove(chance.oneOf(List.copyOf(services)));
    } else {
      ask();
    }
    present.removeIf(_ -> chance.below(12) == 0);
  }

  private void ask() {
    TaskId id = new TaskId(swarm.newId());
    boolean detach = chance.below(4) == 0;
    RunRequest run = Requests.shell(null, detach);
    if (OneOffs.create(swarm.view(), chance.oneOf(List.copyOf(services)), id, run, null)
        instanceof Decision.Accepted<TaskCreated>(var events)) {
      present.add(id);
      if (detach) {
        detached.add(id);
      }
      swarm.log().task(id, new TaskCommand.CreateTask(events.getFirst()), swarm.user());
    }
  }

  /** Does for some seconds what the managers of the clients do. */
  private void attend(int seconds) {
    for (int second = 0; second < seconds; second++) {
      swarm.run(Duration.ofSeconds(1));
      for (TaskId id : List.copyOf(present)) {
        leases.renew(swarm.view(), id);
        TaskState state = swarm.view().task(id).map(task -> task.value().state()).orElse(null);
        if (RunOutcome.of(swarm.view(), id).isPresent()) {
          present.remove(id);
          swarm.log().task(id, new TaskCommand.SetDesiredState(TaskState.REMOVE), swarm.user());
        } else if (state == TaskState.READY && started.add(id)) {
          swarm.log().task(id, new TaskCommand.SetDesiredState(TaskState.COMPLETE), swarm.user());
        } else if (state == TaskState.RUNNING && detached.contains(id)) {
          present.remove(id);
        }
      }
    }
  }

  private void nothingIsAbandoned() {
    swarm
        .view()
        .tasks()
        .forEach(
            (id, entry) -> {
              Task task = entry.value();
              if (OneOffNames.isOneOff(task.serviceId()) && task.desired() != TaskState.REMOVE) {
                Laws.hold(
                    "a one-off task goes with its client",
                    present.contains(id)
                        || (detached.contains(id) && (started.contains(id) || !task.isRunnable())),
                    task);
                situations.add(present.contains(id) ? "attended" : "detached");
              }
            });
  }

  private void check(SwarmView before, SwarmView after, LoggedEvent event) {
    if (event.kind() != EntityKind.TASK) {
      after.tasks().keySet().forEach(id -> excuse(after, id));
      return;
    }
    TaskId id = new TaskId(event.id());
    Task task = after.task(id).map(Versioned::value).orElse(null);
    if (task == null || !OneOffNames.isOneOff(task.serviceId())) {
      return;
    }
    excuse(after, id);
    Laws.hold(
        "only its client starts a command", task.runningAt() == null || started.contains(id), task);
    switch (event.recorded().event()) {
      case TaskCreated _ ->
          Laws.hold("a one-off task is never replaced", present.contains(id), task);
      case TaskEvent.TaskDesired _ when !event.recorded().meta().principal().isClient() ->
          stoppedByLeader(id, task);
      default -> {}
    }
  }

  private void stoppedByLeader(TaskId id, Task task) {
    boolean isWanted = present.contains(id) || (detached.contains(id) && started.contains(id));
    Laws.hold(
        "a command that is wanted ends only with its service or its node",
        !isWanted || excused.contains(id) || task.state().isTerminal(),
        task);
    situations.add(isWanted ? "interrupted" : started.contains(id) ? "abandoned" : "never started");
  }

  /** The reason may be over by the time that the leader's command is stored. */
  private void excuse(SwarmView view, TaskId id) {
    Task task = view.task(id).orElseThrow().value();
    if (view.service(OneOffNames.realServiceId(task.serviceId())).isEmpty()
        || (task.nodeId() != null
            && view.node(task.nodeId())
                .filter(it -> !it.value().isDown() && !it.value().isDrained())
                .isEmpty())) {
      excused.add(id);
    }
  }
}
