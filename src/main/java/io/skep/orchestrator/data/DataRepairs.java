package io.skep.orchestrator.data;

import io.skep.entity.data.DataEvent;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.DataHost;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.orchestrator.move.DataGroup;
import io.skep.scheduler.MoveTargets;
import io.skep.state.LocalData;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import io.skep.state.VolumeBackups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the operator's commands for a service that has lost the data of local volumes: start with
 * empty volumes, accept the loss, or revert to an older copy. A copy ({@link VolumeRecord}) is one
 * volume on one node, and its users are the slots (replicas) that have mounted it. A slot's current
 * copy is the one that it is meant to mount, on its home node. A move transfers volumes to another
 * node. {@code SlotUse.GLOBAL} is the slot number of a global service's tasks.
 */
public record DataRepairs(LocalData data, Service service) {
  /**
   * What a command would do: {@code effects} tell the operator, including which data would be lost.
   * {@code refusal} is empty if the command can be carried out.
   */
  public record Plan(List<DataEvent> events, List<String> effects, String refusal) {
    static Plan refused(String reason) {
      return new Plan(List.of(), List.of(), reason);
    }
  }

  /** Returns the copies with files that the slot has used but no longer uses, newest first. */
  public static List<VolumeRecord> olderCopies(LocalData data, String service, long slot) {
    return data.recordsOf(service).stream()
        .filter(
            record ->
                record.state().mayHoldData() && !record.state().isLost() && slot != SlotUse.GLOBAL)
        .filter(
            record ->
                users(record, service, slot)
                    .anyMatch(user -> data.needsData(user) && !data.isCurrentCopy(record, user)))
        .sorted(
            Comparator.comparingLong(VolumeRecord::currentSince)
                .thenComparingLong(VolumeRecord::version)
                .reversed())
        .toList();
  }

  private static Stream<SlotUse> users(VolumeRecord record, String service, @Nullable Long slot) {
    return record.users().stream()
        .filter(user -> user.service().equals(service) && (slot == null || user.slot() == slot));
  }

  List<VolumeRecord> currentCopies(@Nullable Long slot) {
    return data.recordsOf(service.name()).stream()
        .filter(
            record ->
                users(record, service.name(), slot)
                    .anyMatch(data.usersNeedingData(record)::contains))
        .toList();
  }

  private List<Task> runnableTasks() {
    SwarmView view = data.view();
    return view.tasksOf(view.serviceNamed(service.name()).orElseThrow()).stream()
        .sorted()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(Task::isRunnable)
        .toList();
  }

  private String slotName(@Nullable Long slot) {
    return slot == null || slot == 0 ? service.name() : service.name() + "." + slot;
  }

  /** Plans to let the slot (all slots if null) start without the data that it is waiting for. */
  public Plan startEmpty(@Nullable Long slot) {
    List<DataEvent> events = new ArrayList<>();
    List<String> effects = new ArrayList<>();
    for (VolumeRecord record : currentCopies(slot)) {
      if (record.state().isLost()) {
        // Allows an empty volume in its place; true means that an operator decided this.
        events.add(new DataEvent.VolumeGivenUp(DataEvent.Target.of(record, record.host()), true));
        effects.add(
            "%s starts with an empty volume %s on %s%s. The one with its data %s."
                .formatted(
                    slotNames(data.usersNeedingData(record)),
                    record.name(),
                    record.host().hostname(),
                    data.usersNeedingData(record).stream()
                            .allMatch(user -> data.runnableTasks(record, user).findAny().isEmpty())
                        ? " when it next has a task"
                        : "",
                    record.state().describe(record.content().movedTo())));
      }
    }
    currentCopies(slot).stream()
        .filter(record -> record.state().isLost())
        .flatMap(record -> data.usersNeedingData(record).stream())
        .flatMap(user -> olderCopies(data, user.service(), user.slot()).stream())
        .distinct()
        .forEach(
            copy ->
                effects.add(
                    "It could instead return to the older copy %s on %s."
                        .formatted(copy.name(), copy.host().hostname())));
    if (new VolumeBackups(data).hasBackup(service.name())) {
      effects.add(
          "Its data have a backup, which skep data restore %s brings back."
              .formatted(slotName(slot)));
    }
    List<Task> tasks = runnableTasks();
    for (Task task : tasks) {
      SlotData.Home home = data.awaitedDataNode(task).orElse(null);
      if (home != null
          && (slot == null || slot == task.slot())
          && tasks.stream()
              .noneMatch(other -> other.slot() == task.slot() && other.nodeId() != null)
          && Moves.dataDestination(data.view(), task).isEmpty()) {
        events.add(new DataEvent.SlotReleased(service.name(), task.slot())); // no longer waits
        effects.add(
            "%s starts on any node that suits it, without its data on %s. Those stay there as an old copy."
                .formatted(task.slotName(), home.hostname()));
      }
    }
    return events.isEmpty()
        ? Plan.refused(
            slotName(slot) + " does not wait for its data; see skep why " + service.name())
        : new Plan(events, effects, "");
  }

  /** Plans to accept the service's data losses. The plan is empty if there are none. */
  public Plan acceptLosses() {
    if (currentCopies(null).stream().anyMatch(record -> record.state().isLost())) {
      return Plan.refused(service.name() + " still lacks its data; see skep why " + service.name());
    }
    List<String> effects = new ArrayList<>();
    for (VolumeRecord record : data.recordsOf(service.name())) {
      users(record, service.name(), null)
          .filter(user -> data.hasUnresolvedLoss(record, user))
          .forEach(
              user ->
                  effects.add(
                      (user.loss() == SlotUse.Loss.LEFT // the slot started on another node
                              ? "%s goes on without the data in volume %s on %s. That copy stays until you remove it."
                              : "%s goes on without the data that volume %s on %s has lost.")
                          .formatted(user.slotName(), record.name(), record.host().hostname())));
    }
    return new Plan(
        effects.isEmpty() ? List.of() : List.of(new DataEvent.LossAccepted(service.name())),
        effects,
        "");
  }

  /**
   * Plans to revert a slot, and the slots that share its volumes, to older copies on one node. The
   * plan's single event does not yet list the volumes that the node renames to make way.
   *
   * @param requestedSlot null if the service has only one slot with data
   * @param targetNode null if all copies are on one node; may name a node whose copy is not
   *     recorded
   */
  public Plan revertToCopy(@Nullable Long requestedSlot, @Nullable NodeId targetNode) {
    List<Long> slots =
        data.recordsOf(service.name()).stream()
            .flatMap(record -> users(record, service.name(), requestedSlot))
            .map(SlotUse::slot)
            .filter(it -> it != SlotUse.GLOBAL)
            .distinct()
            .sorted()
            .toList();
    if (slots.size() != 1) {
      return Plan.refused(
          slots.isEmpty()
              ? slotName(requestedSlot) + " has no older copy of its data"
              : "%s has several slots with data; name one, such as %s"
                  .formatted(service.name(), slotName(slots.getFirst())));
    }
    long slot = slots.getFirst();
    List<VolumeRecord> copies = olderCopies(data, service.name(), slot);
    List<VolumeRecord> leftBehind =
        copies.stream()
            .filter(
                it ->
                    users(it, service.name(), slot)
                        .anyMatch(user -> data.hasUnresolvedLoss(it, user)))
            .toList();
    List<NodeId> nodes =
        targetNode != null
            ? List.of(targetNode)
            : (leftBehind.isEmpty() ? copies : leftBehind)
                .stream().map(it -> data.currentNode(it.host())).distinct().toList();
    if (nodes.size() != 1) {
      return Plan.refused(
          nodes.isEmpty()
              ? slotName(slot) + " has no older copy of its data"
              : "%s has copies on %s, the latest on %s; choose one with --to"
                  .formatted(
                      slotName(slot),
                      copies.stream()
                          .map(it -> it.host().hostname())
                          .distinct()
                          .sorted()
                          .collect(Collectors.joining(" and ")),
                      copies.getFirst().host().hostname()));
    }
    return revertToCopy(
        slot,
        nodes.getFirst(),
        copies.stream()
            .filter(it -> data.currentNode(it.host()).equals(nodes.getFirst()))
            .toList());
  }

  Plan revertToCopy(long slot, NodeId node, List<VolumeRecord> copies) {
    if (data.view().node(node).isEmpty()) {
      return Plan.refused(
          copies.getFirst().host().hostname()
              + ", which has the copy, is not in the swarm; let it join again");
    }
    DataHost host = data.host(node);
    List<VolumeRecord> current = currentCopies(slot);
    List<SlotUse> currentUsers =
        current.stream().flatMap(record -> data.usersNeedingData(record).stream()).toList();
    Map<String, VolumeRecord> copyByName = new TreeMap<>();
    (copies.isEmpty()
            ? current.stream().filter(it -> !data.currentNode(it.host()).equals(node)).toList()
            : copies)
        .forEach(copy -> copyByName.putIfAbsent(copy.mountedName(), copy));
    // The volumes that the slots revert to: user, name to mount, and name of the old copy.
    List<DataEvent.Returned> volumes = new ArrayList<>();
    copyByName.forEach(
        (name, copy) ->
            copy.users().stream()
                .filter(user -> user.slot() != SlotUse.GLOBAL)
                .filter(
                    user ->
                        (user.service().equals(service.name()) && user.slot() == slot)
                            || currentUsers.stream().anyMatch(user::isSameMount))
                .forEach(
                    user ->
                        volumes.add(
                            new DataEvent.Returned(
                                user.withLoss(SlotUse.Loss.NONE), name, copy.name()))));
    Optional<String> obstacle =
        volumes.isEmpty() ? Optional.of("it has no older copy") : obstacle(node, volumes, current);
    if (obstacle.isPresent()) {
      return Plan.refused(
          "%s cannot return to %s: %s".formatted(slotName(slot), host.hostname(), obstacle.get()));
    }
    List<String> effects = new ArrayList<>();
    effects.add(
        "%s restarts on %s with %s."
            .formatted(
                slotNames(volumes.stream().map(DataEvent.Returned::user).toList()),
                host.hostname(),
                copyByName.values().stream()
                    .map(it -> "volume " + it.name())
                    .collect(Collectors.joining(" and "))));
    if (copies.isEmpty()
        && copyByName.values().stream()
            .anyMatch(it -> !it.content().movedTo().equals(host.hostname()))) {
      effects.add(
          "Skep has no record of a copy on %s, so the files there may be those of another program."
              .formatted(host.hostname()));
    }
    for (VolumeRecord record : current) {
      if (!record.state().isLost()
          && (copyByName.containsKey(record.name())
              || !data.currentNode(record.host()).equals(node))) {
        effects.add(
            "It loses what it has written to volume %s on %s. That stays there as an old copy."
                .formatted(record.name(), record.host().hostname()));
      }
    }
    return new Plan(List.of(new DataEvent.SlotsReturned(host, volumes, Map.of())), effects, "");
  }

  private Optional<String> obstacle(
      NodeId node, List<DataEvent.Returned> volumes, List<VolumeRecord> current) {
    Moves moves = data.view().shared().moves();
    if (current.stream()
            .anyMatch(it -> moves.pendingMoveOf(data.currentNode(it.host()), it.name()).isPresent())
        || volumes.stream().anyMatch(it -> moves.pendingMoveOf(node, it.volume()).isPresent())) {
      return Optional.of("a move of its volumes is under way; see skep data ls");
    }
    // A renamed copy needs its old name back, which no running task or other slot may be using.
    if (volumes.stream().anyMatch(it -> !it.copy().equals(it.volume()))
        && runnableTasks().stream()
            .anyMatch(
                task ->
                    task.isRunning()
                        && node.equals(task.nodeId())
                        && volumes.stream().anyMatch(it -> it.user().slot() == task.slot()))) {
      return Optional.of(
          "its task runs there on the present copy; scale %s to 0 first".formatted(service.name()));
    }
    for (DataEvent.Returned each : volumes) {
      Optional<SlotUse> otherUser =
          data.find(node, each.volume()).filter(_ -> !each.copy().equals(each.volume())).stream()
              .flatMap(
                  record ->
                      data.currentUsers(record).stream()
                          .filter(
                              user ->
                                  data.needsData(user)
                                      || data.users().mayBeRedeployed(record, user)))
              .filter(user -> volumes.stream().noneMatch(it -> it.user().isSameMount(user)))
              .findFirst();
      if (otherUser.isPresent()) {
        return Optional.of(
            "%s has its own volume %s there".formatted(otherUser.get().slotName(), each.volume()));
      }
    }
    List<MoveSpec.Use> uses =
        volumes.stream()
            .map(
                it ->
                    new MoveSpec.Use(
                        it.user().service(), it.user().slot(), it.user().source(), it.volume()))
            .toList();
    // No tasks, so that only node state and constraints count: a full node may free up capacity.
    return new MoveTargets(data.view())
        .refusal(
            node,
            DataGroup.movingSlots(data.view(), uses).stream()
                .map(it -> new MoveTargets.MovingSlot(it.name(), it.group(), null))
                .toList());
  }

  private static String slotNames(List<SlotUse> users) {
    return users.stream()
        .map(SlotUse::slotName)
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
