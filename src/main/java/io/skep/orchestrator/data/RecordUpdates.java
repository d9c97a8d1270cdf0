package io.skep.orchestrator.data;

import io.skep.entity.data.DataEvent;
import io.skep.entity.data.DataEvent.Target;
import io.skep.entity.move.Move;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeFinding;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.DataPolicy;
import io.skep.state.ExpectedVolumes;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Turns a node's findings on its local volumes into events that update the swarm's volume records.
 * A volume's "users" are the slots (service replicas) that have run with it. It is "lost" if its
 * files are missing, deleted or moved away; "second writers" are containers that run the same
 * program on it concurrently. Its "id" is a marker stored beside its files. It is a slot's "current
 * copy" if the slot's data lives there. A "move" transfers volumes in parts between nodes.
 *
 * @param leaderSince when this leader was elected; a wait that expired before then starts again
 */
public record RecordUpdates(LocalData localData, NodeId node, Instant leaderSince, Instant now) {
  /** Returns the volume records by node, for the nodes that can be queried about them. */
  public static Map<NodeId, List<VolumeRecord>> byNode(SwarmView view) {
    LocalData localData = new LocalData(view);
    Map<NodeId, List<VolumeRecord>> all = new TreeMap<>();
    localData
        .all()
        .forEach(
            record ->
                // a host gets a new ID when it rejoins
                all.computeIfAbsent(localData.currentNode(record.host()), _ -> new ArrayList<>())
                    .add(record));
    for (Versioned<Move> move : view.shared().moves().underWay().values()) {
      move.value()
          .spec()
          .parts()
          .forEach(part -> all.putIfAbsent(part.to().id(), new ArrayList<>()));
    }
    new ExpectedVolumes(localData)
        .unrecorded() // volumes that a node must protect, but has no record of
        .keySet()
        .forEach(id -> all.putIfAbsent(id, new ArrayList<>()));
    all.keySet().removeIf(id -> !canBeQueried(view, id));
    return all;
  }

  public static boolean canBeQueried(SwarmView view, NodeId id) {
    return view.node(id)
        .map(Versioned::value)
        .filter(it -> !it.isDown() && it.release().supports(Feature.VOLUME_RECORDS))
        .isPresent();
  }

  /** Returns at most one event per volume. Skips records that have changed since the query. */
  public List<DataEvent> eventsFor(
      List<VolumeRecord> queriedRecords, List<VolumeFinding> findings) {
    if (!localData.view().supports(Feature.VOLUME_RECORDS)
        || localData.view().node(node).isEmpty()) {
      return List.of();
    }
    Set<VolumeRecord> known = Set.copyOf(queriedRecords);
    return findings.stream()
        .flatMap(
            finding ->
                localData
                    .find(node, finding.name())
                    .filter(known::contains)
                    .flatMap(record -> eventFor(record, finding))
                    .stream())
        .toList();
  }

  private Optional<DataEvent> eventFor(VolumeRecord record, VolumeFinding finding) {
    Target target = Target.of(record, localData.host(node));
    // Ignore volumes that are being moved, unless one is lost: its tasks wait for that event.
    if (localData.view().shared().moves().pendingMoveOf(node, record.name()).isPresent()
        && (!finding.state().isLost() || localData.usersNeedingData(record).isEmpty())) {
      return Optional.empty();
    }
    if (!finding.secondWriters().equals(record.content().secondWriters())) {
      return Optional.of(new DataEvent.SecondWritersSeen(target, finding.secondWriters()));
    }
    if (finding.exists() && !finding.state().isLost()) {
      return seenEvent(record, finding, target);
    }
    if (canDropRecord(record, finding)) {
      return Optional.of(new DataEvent.VolumeDropped(target));
    }
    if (finding.state() != record.state()) {
      return Optional.of(new DataEvent.VolumeLost(target, finding.state(), finding.movedTo()));
    }
    // Abandon the data at the deadline, unless a container uses the volume and will refill it.
    return startsEmptyAt(localData, record, leaderSince)
        .filter(due -> !now.isBefore(due) && !finding.inUse())
        .map(_ -> new DataEvent.VolumeGivenUp(target, false)); // false: no operator asked
  }

  private Optional<DataEvent> seenEvent(VolumeRecord record, VolumeFinding finding, Target target) {
    String id = record.content().id();
    // A running program may empty and refill its volume all day, which is not worth an event.
    boolean staysFilled =
        record.state() == CopyState.FILLED && finding.inUse() && id.equals(finding.id());
    CopyState state = staysFilled ? CopyState.FILLED : finding.state();
    boolean hasChanged =
        state != record.state()
            || !id.equals(finding.id())
            || !record.host().id().equals(node)
            || localData.usersNeedingData(record).stream().anyMatch(this::isFromOldService);
    return hasChanged
        ? Optional.of(
            new DataEvent.VolumeSeen(
                target,
                finding.id(),
                state,
                // whether it was replaced
                !id.isEmpty() && !id.equals(finding.id()) && record.state().mayHoldData()))
        : Optional.empty();
  }

  /**
   * Whether the volume was deleted while no service needed it, so that it does not count as lost.
   * People start afresh by removing a stack and then its volumes, and may redeploy the stack before
   * the node is queried.
   */
  private boolean canDropRecord(VolumeRecord record, VolumeFinding finding) {
    boolean wasNeverSeen =
        record.content().id().isEmpty()
            && record.state() == CopyState.UNKNOWN
            && record.host().id().equals(node);
    boolean isDeleted =
        finding.state().isDeleted()
            || !finding.state().isLost()
            || (finding.state() == CopyState.MISSING && wasNeverSeen);
    boolean isKnownLoss =
        record.state().isDeleted()
            && record.users().stream()
                // LEFT means that the slot has started on another node, without this volume.
                .anyMatch(
                    user ->
                        localData.isCurrentCopy(record, user) || user.loss() == SlotUse.Loss.LEFT);
    return isDeleted
        && !isKnownLoss
        && !finding.inUse()
        && localData.usersNeedingData(record).stream()
            .allMatch(
                user ->
                    // only its name is known
                    isFromOldService(user) && !user.serviceId().equals(LocalData.UNKNOWN_SERVICE))
        && record.users().stream().noneMatch(user -> localData.hasUnresolvedLoss(record, user));
  }

  /** Whether the service that last used the volume was removed, or re-created with a new ID. */
  private boolean isFromOldService(SlotUse user) {
    return localData.view().serviceNamed(user.service()).filter(user.serviceId()::equals).isEmpty();
  }

  /**
   * Returns when the data policies of its services let the tasks that wait for a lost volume start
   * with an empty one; empty if never. A missing disk may come back, so tasks wait for it as for a
   * node that is down. They wait for a deleted volume only if there is an older copy to revert to.
   */
  public static Optional<Instant> startsEmptyAt(
      LocalData localData, VolumeRecord record, Instant leaderSince) {
    if (!record.state().isLost() || record.state() == CopyState.MOVED) {
      return Optional.empty();
    }
    List<SlotUse> users = localData.usersNeedingData(record);
    Duration maxWait = Duration.ZERO;
    for (SlotUse user : users) {
      // only this policy has a timeout
      if (!(localData.policy(user) instanceof DataPolicy.After(Duration wait))) {
        return Optional.empty();
      }
      boolean isUnrecoverable =
          record.state().isDeleted()
              && DataRepairs.olderCopies(localData, user.service(), user.slot()).isEmpty();
      maxWait = isUnrecoverable || wait.compareTo(maxWait) < 0 ? maxWait : wait;
    }
    Duration wait = maxWait;
    return users.stream()
        .flatMap(user -> localData.runnableTasks(record, user))
        .filter(task -> task.status().hasMissingData())
        .map(Task::createdAt)
        .min(Comparator.naturalOrder())
        .map(since -> (since.plus(wait).isBefore(leaderSince) ? leaderSince : since).plus(wait));
  }
}
