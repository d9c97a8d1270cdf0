package io.skep.simulation;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.TaskLabels;
import io.skep.audit.history.DisplayNames;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.data.DataEvent;
import io.skep.entity.task.Task;
import io.skep.model.Default;
import io.skep.model.TaskId;
import io.skep.model.data.SlotUse;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the containers of a story write rows, remembers which were acknowledged, and holds the laws
 * of local volumes against the disks. It takes from the swarm only what a user sees of it.
 */
final class DataLedger {
  static final String NEVER_EMPTY =
      "a slot with the policy never starts without its rows only if that was asked for";
  static final String ONE_WRITER =
      "a database has one writer on its volume, unless it was started behind Skep's back";
  static final String SPARED = "a prune through Skep spares the rows that a service needs";
  static final String REPORTED = "a service that lacks rows or has a second writer is not healthy";
  static final String SAYS_WHY = "in peace, a slot runs or its service says what it waits for";
  static final String NO_FALSE_ALARM =
      "a service that has all its rows and one writer has no fault of its data";

  /** The prefix of plain containers that were started at the engine's own socket. */
  static final String UNGATED = "ungated-";

  private final SimulatedSwarm swarm;
  private final HostDisks disks;

  /** The rows that each slot must have, by the slot's name and the volume's. */
  private final Map<List<String>, Set<Long>> owed = new HashMap<>();

  /** The services to which something has happened that may be reported. */
  private final Set<String> harmed = new HashSet<>();

  /** The tasks that a return ends. The operator has given up what they write until then. */
  private final Set<String> calledBack = new HashSet<>();

  private final Set<String> started = new HashSet<>();
  private long rows;

  DataLedger(SimulatedSwarm swarm, HostDisks disks) {
    this.swarm = swarm;
    this.disks = disks;
  }

  /** Returns the key of a task's rows. A global service has rows of its own on each host. */
  private List<String> key(Task task, HostDisk disk) {
    String host = new DisplayNames(swarm.view()).node(disk.node.id());
    return List.of(task.serviceName(), task.slot() == 0 ? host : "" + task.slot(), volume(task));
  }

  static String volume(Task task) {
    return task.spec()
        .containerSpec()
        .mounts()
        .getFirst()
        .source()
        .replace("{{.Task.Slot}}", "" + task.slot());
  }

  private Optional<Task> task(ContainerView container) {
    return Optional.ofNullable(container.labels().get(TaskLabels.TASK_ID))
        .flatMap(id -> swarm.view().task(new TaskId(id)))
        .map(Versioned::value);
  }

  /** Lets the tasks of a host write if one of them has just started, as a database does. */
  void writeIfStarted(HostDisk disk) {
    if (started.addAll(disk.node.running().stream().map(ContainerView::name).toList())) {
      write(disk);
    }
  }

  /** Lets each running task of a host write a row. Clients reach only those that are in service. */
  void write(HostDisk disk) {
    for (ContainerView container : disk.node.running()) {
      task(container)
          .ifPresent(
              task -> {
                Set<Long> stored = disk.volumes().get(volume(task)).rows;
                Set<Long> due = owed.computeIfAbsent(key(task, disk), _ -> new HashSet<>());
                Laws.hold(
                    NEVER_EMPTY,
                    !stored.isEmpty() || due.isEmpty() || !task.isWanted() || !isNever(task),
                    task.slotName());
                Laws.hold(
                    ONE_WRITER,
                    stored.isEmpty()
                        || !swarm.view().hasAdopted(Default.ONE_WRITER)
                        || writers(disk, volume(task))
                                .filter(name -> !name.startsWith(UNGATED))
                                .count()
                            < 2,
                    task.slotName());
                stored.add(++rows);
                if (task.isRunning()
                    && !calledBack.contains(container.labels().get(TaskLabels.TASK_ID))
                    && disk.node.isReachable()
                    && swarm.view().service(task.serviceId()).isPresent()) {
                  due.add(rows);
                }
              });
    }
  }

  private static Stream<String> writers(HostDisk disk, String volume) {
    return disk.node.engine().volumeUsers(volume).stream()
        .filter(VolumeSurvey.User::running)
        .map(VolumeSurvey.User::container);
  }

  private boolean isNever(Task task) {
    return swarm
        .view()
        .service(task.serviceId())
        .filter(it -> swarm.view().dataPolicy(it.value().spec()) instanceof DataPolicy.Never)
        .isPresent();
  }

  /** Releases the slots that an operator's decision concerns from their rows so far. */
  void asked(DataEvent event) {
    if (event instanceof DataEvent.SlotsReturned it) {
      SlotUse user = it.volumes().getFirst().user();
      swarm
          .view()
          .tasks()
          .forEach(
              (id, task) -> {
                if (task.value().slotName().equals(user.slotName()) && task.value().isRunning()) {
                  calledBack.add(id.value());
                }
              });
    }
    owed.keySet()
        .removeIf(
            key ->
                event.services().contains(key.get(0))
                    && switch (event) {
                      case DataEvent.VolumeGivenUp(DataEvent.Target it, var _) ->
                          key.get(2).equals(it.volume())
                              && (key.get(1).matches("\\d+")
                                  || key.get(1).equals(it.host().hostname()));
                      case DataEvent.SlotReleased(var _, long slot) -> key.get(1).equals("" + slot);
                      case DataEvent.SlotsReturned it ->
                          key.get(1).equals("" + it.volumes().getFirst().user().slot());
                      default -> true;
                    });
  }

  /** Releases the slots of some services from all rows if they had some of these. */
  void forgive(Set<Long> deleted, Set<String> services) {
    owed.entrySet()
        .removeIf(
            it ->
                services.contains(it.getKey().getFirst())
                    && !Collections.disjoint(it.getValue(), deleted));
  }

  /** Notes that a fault or a command may have cost a service rows, or given it a second writer. */
  void mayHarm(String service) {
    harmed.add(service);
  }

  /** Returns the services that have acknowledged some of these rows. */
  Set<String> owners(Set<Long> some) {
    return owed.entrySet().stream()
        .filter(it -> !Collections.disjoint(it.getValue(), some))
        .map(it -> it.getKey().getFirst())
        .collect(Collectors.toSet());
  }

  /** Holds a prune against the rows of existing services that no other volume has. */
  void pruned(Set<Long> lost) {
    if (!swarm.view().hasAdopted(Default.SPARED_VOLUMES)) {
      return;
    }
    Set<Long> last = new HashSet<>(lost);
    disks
        .all()
        .forEach(disk -> disk.volumes().values().forEach(volume -> last.removeAll(volume.rows)));
    owners(last)
        .forEach(
            service -> Laws.hold(SPARED, swarm.view().serviceNamed(service).isEmpty(), service));
  }

  /** Holds the laws that need a leader, and nodes that have had time to report. */
  void checkInPeace() {
    SwarmView view = swarm.view();
    view.serviceNames()
        .forEach(
            (name, id) -> {
              HealthVerdict verdict = ServiceHealth.of(view, id, swarm.clock().instant()).verdict();
              boolean isReported =
                  verdict.needsAttention() && verdict.code().matches("data-.*|second-writer");
              Laws.hold(NO_FALSE_ALARM, !isReported || harmed.contains(name), name, verdict);
              for (TaskId each : view.tasksOf(id)) {
                Task task = view.task(each).orElseThrow().value();
                HostDisk disk =
                    Optional.ofNullable(task.nodeId()).flatMap(disks::reach).orElse(null);
                if (task.isRunning() && disk != null) {
                  boolean whole =
                      disk.volumes()
                          .get(volume(task))
                          .rows
                          .containsAll(owed.getOrDefault(key(task, disk), Set.of()));
                  Laws.hold(
                      REPORTED,
                      isReported || (whole && writers(disk, volume(task)).count() < 2),
                      task.slotName(),
                      verdict);
                } else if (task.isRunnable() && task.desired() == TaskState.RUNNING) {
                  Laws.hold(
                      SAYS_WHY,
                      task.status().err() != null
                          && (verdict.needsAttention() || !task.status().hasMissingData())
                          && !task.status().err().contains("the leader to check"),
                      task.slotName(),
                      task.status(),
                      verdict);
                }
              }
            });
  }
}
