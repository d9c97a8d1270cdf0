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
 * Turns a node's report on its local volumes into the events that update the swarm's volume
 * records. A "user" of a volume is a slot that has run with it.
 *
 * @param leadsSince when this leader was elected; a wait that expired before then starts again
 */
public record RecordUpdates(LocalData data, NodeId node, Instant leadsSince, Instant now) {
  /** Returns the volume records by node, for the nodes that can be queried about them. */
  public static Map<NodeId, List<VolumeRecord>> byNode(SwarmView view) {
    LocalData data = new LocalData(view);
    Map<NodeId, List<VolumeRecord>> all = new TreeMap<>();
    data.all()
        .forEach(
            record ->
                all.computeIfAbsent(data.node(record.host()), _ -> new ArrayList<>()).add(record));
    for (Versioned<Move> move : view.shared().moves().underWay().values()) {
      move.value()
          .spec()
          .parts()
          .forEach(part -> all.putIfAbsent(part.to().id(), new ArrayList<>()));
    }
    new ExpectedVolumes(data)
        .unrecorded()
        .keySet()
        .forEach(id -> all.putIfAbsent(id, new ArrayList<>()));
    all.keySet().removeIf(id -> !canBeAsked(view, id));
    return all;
  }

  /** Whether the node is up, and its release supports volume checks. */
  public static boolean canBeAsked(SwarmView view, NodeId id) {
    return view.node(id)
        .map(Versioned::value)
        .filter(it -> !it.isDown() && it.release().supports(Feature.VOLUME_RECORDS))
        .isPresent();
  }

  /** Returns at most one event per volume. Skips records that have changed since the query. */
  public List<DataEvent> of(List<VolumeRecord> asked, List<VolumeFinding> findings) {
    if (!data.view().allows(Feature.VOLUME_RECORDS) || data.view().node(node).isEmpty()) {
      return List.of();
    }
    Set<VolumeRecord> known = Set.copyOf(asked);
    return findings.stream()
        .flatMap(
            found ->
                data
                    .find(node, found.name())
                    .filter(known::contains)
                    .flatMap(record -> next(record, found))
                    .stream())
        .toList();
  }

  private Optional<DataEvent> next(VolumeRecord record, VolumeFinding found) {
    Target target = Target.of(record, data.host(node));
    // Ignore volumes that are being moved, unless one is lost: its tasks wait for that event.
    if (data.view().shared().moves().claiming(node, record.name()).isPresent()
        && (!found.state().isLost() || data.needing(record).isEmpty())) {
      return Optional.empty();
    }
    if (!found.secondWriters().equals(record.content().secondWriters())) {
      return Optional.of(new DataEvent.SecondWritersSeen(target, found.secondWriters()));
    }
    if (found.exists() && !found.state().isLost()) {
      return seen(record, found, target);
    }
    if (mayForget(record, found)) {
      return Optional.of(new DataEvent.VolumeDropped(target));
    }
    if (found.state() != record.state()) {
      return Optional.of(new DataEvent.VolumeLost(target, found.state(), found.movedTo()));
    }
    // Do not abandon a volume that is in use, because its container is about to refill it.
    return givenUpAt(data, record, leadsSince)
        .filter(due -> !now.isBefore(due) && !found.inUse())
        .map(_ -> new DataEvent.VolumeGivenUp(target, false));
  }

  private Optional<DataEvent> seen(VolumeRecord record, VolumeFinding found, Target target) {
    String id = record.content().id();
    // A running program may empty and refill its volume all day, which is not worth an event.
    boolean staysFilled =
        record.state() == CopyState.FILLED && found.inUse() && id.equals(found.id());
    CopyState state = staysFilled ? CopyState.FILLED : found.state();
    boolean isNews =
        state != record.state()
            || !id.equals(found.id())
            || !record.host().id().equals(node)
            || data.needing(record).stream().anyMatch(this::isInherited);
    return isNews
        ? Optional.of(
            new DataEvent.VolumeSeen(
                target,
                found.id(),
                state,
                !id.isEmpty() && !id.equals(found.id()) && record.state().needsProtection()))
        : Optional.empty();
  }

  /**
   * Whether the volume was deleted while no service needed it, so that it does not count as lost.
   * People start afresh by removing a stack and then its volumes, and may redeploy the stack before
   * the node is queried.
   */
  private boolean mayForget(VolumeRecord record, VolumeFinding found) {
    boolean wasNeverSeen =
        record.content().id().isEmpty()
            && record.state() == CopyState.UNKNOWN
            && record.host().id().equals(node);
    boolean isDeleted =
        found.state().isDeleted()
            || !found.state().isLost()
            || (found.state() == CopyState.MISSING && wasNeverSeen);
    boolean isReported =
        record.state().isDeleted()
            && record.users().stream()
                .anyMatch(user -> data.isCurrent(record, user) || user.loss() == SlotUse.Loss.LEFT);
    return isDeleted
        && !isReported
        && !found.inUse()
        && data.needing(record).stream()
            .allMatch(
                user -> isInherited(user) && !user.serviceId().equals(LocalData.UNKNOWN_SERVICE))
        && record.users().stream().noneMatch(user -> data.hasOpenLoss(record, user));
  }

  /** Whether the slot's service was created after the volume was last seen. */
  private boolean isInherited(SlotUse user) {
    return data.view().serviceNamed(user.service()).filter(user.serviceId()::equals).isEmpty();
  }

  /**
   * Returns when the data policies of its services let the tasks that wait for a lost volume start
   * with an empty one; empty if never. A missing disk may come back, so tasks wait for it as for a
   * node that is down. They wait for a deleted volume only if there is an older copy to revert to.
   */
  public static Optional<Instant> givenUpAt(
      LocalData data, VolumeRecord record, Instant leadsSince) {
    if (!record.state().isLost() || record.state() == CopyState.MOVED) {
      return Optional.empty();
    }
    List<SlotUse> users = data.needing(record);
    Duration longest = Duration.ZERO;
    for (SlotUse user : users) {
      if (!(data.policy(user) instanceof DataPolicy.After(Duration wait))) {
        return Optional.empty();
      }
      boolean isHopeless =
          record.state().isDeleted()
              && DataRepairs.olderCopies(data, user.service(), user.slot()).isEmpty();
      longest = isHopeless || wait.compareTo(longest) < 0 ? longest : wait;
    }
    Duration wait = longest;
    return users.stream()
        .flatMap(user -> data.tasks(record, user))
        .filter(task -> task.status().lacksData())
        .map(Task::createdAt)
        .min(Comparator.naturalOrder())
        .map(since -> (since.plus(wait).isBefore(leadsSince) ? leadsSince : since).plus(wait));
  }
}
