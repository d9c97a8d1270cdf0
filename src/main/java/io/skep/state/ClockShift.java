package io.skep.state;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.node.Node;
import io.skep.entity.service.CanaryPhase;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * Adjusts the timestamps in the swarm's state (the view) when the leader's wall clock jumps. Delays
 * are measured by comparing these timestamps with the wall clock, so a delay keeps its length only
 * if both move by the same amount.
 *
 * <p>Each event identifies its clock by {@link Meta#clockOffset}, and the view is shifted to that
 * clock before the event is applied. Schedules and expiry times are not shifted, because they mean
 * a wall-clock time. Any new field from which a delay is measured must be added here; the methods
 * below copy all other fields unchanged.
 */
public final class ClockShift {
  private final long millis;

  private ClockShift(long millis) {
    this.millis = millis;
  }

  /** Returns the view shifted to the clock with this offset. Linear in the size of the view. */
  public static SwarmView shiftTo(SwarmView view, long offset) {
    return offset == view.clockOffset()
        ? view
        : new ClockShift(offset - view.clockOffset()).shiftView(view);
  }

  /** Returns the view shifted to the clock of the event that is applied next. */
  static SwarmView forEvent(SwarmView view, LoggedEvent logged) {
    Long offset = logged.recorded().meta().clockOffset();
    long targetOffset = Objects.requireNonNullElse(offset, 0L);
    if (targetOffset == view.clockOffset() || !hasLeaderTime(logged)) {
      return view;
    }
    return switch (logged.kind()) {
      // Audit records: history retention may remove them at any time, so no state depends on them.
      case REQUEST, REFUSAL, EXEC -> view;
      default -> shiftTo(view, targetOffset);
    };
  }

  /** Whether a leader's clock dated the event: not for Raft terms, or if its content was erased. */
  private static boolean hasLeaderTime(LoggedEvent logged) {
    return logged.kind() != EntityKind.TERM && !(logged.recorded().event() instanceof EmptiedEvent);
  }

  /** Returns the newest timestamp in the view from which a delay may be measured. */
  public static Instant latestTimestamp(SwarmView view) {
    Deployments deployments = view.shared().deployments(); // rollouts of stacks
    return Stream.of(
            view.tasks().values().stream().map(each -> each.value().updatedAt()),
            view.nodes().values().stream().map(each -> each.value().updatedAt()),
            view.shared().volumes().all().values().stream().map(each -> each.value().updatedAt()),
            deployments.underWay().keySet().stream()
                .map(id -> deployments.get(id).orElseThrow().updatedAt()))
        .flatMap(times -> times)
        .max(Instant::compareTo)
        .orElse(Instant.EPOCH);
  }

  private SwarmView shiftView(SwarmView v) {
    Volumes volumes = v.shared().volumes();
    return new SwarmView(
        v.index(),
        v.cluster(),
        shiftEntries(v.nodes(), this::shiftNode),
        mapValues(v.services(), each -> each.withClockShift(shiftService(each.value()), 0)),
        shiftEntries(v.tasks(), this::shiftTask),
        v.serviceNames(),
        v.tasksByService(),
        v.tasksByNode(),
        mapValues(v.restarts(), slots -> mapValues(slots, this::shiftRestarts)),
        v.removals(),
        v.removedNodes(),
        v.shared()
            .withDeployments(shiftDeployments(v.shared().deployments()))
            .withVolumes(
                new Volumes(
                    shiftEntries(volumes.all(), this::shiftVolume),
                    volumes.names(),
                    volumes.users())),
        v.horizon(),
        v.policy(),
        v.clockOffset() + millis);
  }

  private Task shiftTask(Task t) {
    return new Task(
        t.serviceId(),
        t.serviceName(),
        t.serviceLabels(),
        t.slot(),
        t.nodeId(),
        t.revision(),
        t.spec(),
        t.endpoint(),
        t.desired(),
        shiftNullable(t.notBefore()),
        t.replaces(),
        t.status(),
        t.resources(),
        t.addresses(),
        t.volumes(),
        shift(t.createdAt()),
        shift(t.updatedAt()),
        shiftNullable(t.runningAt()),
        shiftNullable(t.endedAt()),
        t.removed());
  }

  private Node shiftNode(Node n) {
    return new Node(
        n.spec(),
        n.description(),
        n.status(),
        n.managerStatus(),
        n.revision(),
        shift(n.createdAt()),
        shift(n.updatedAt()),
        shiftNullable(n.drainedAt()),
        n.removed(),
        n.conditions());
  }

  private Service shiftService(Service s) {
    UpdateStatus status = s.updateStatus();
    CanaryPhase phase = s.canaries(); // new tasks on trial beside the old ones
    return new Service(
        s.spec(),
        s.previousSpec(),
        s.revision(),
        status == null || status.completedAt() != null
            ? status
            : new UpdateStatus(
                status.state(), shiftNullable(status.startedAt()), null, status.message()),
        s.createdAt(),
        s.updatedAt(),
        s.removed(),
        s.registryAuth(),
        s.previousRegistryAuth(),
        s.automation(),
        phase == null
            ? null
            : new CanaryPhase(
                phase.stable(),
                phase.since(),
                shift(phase.startedAt()),
                shiftNullable(phase.promotedAt())));
  }

  private RestartHistory shiftRestarts(RestartHistory history) {
    return new RestartHistory(
        history.revision(), history.restarts().stream().map(this::shift).toList());
  }

  private Volume shiftVolume(Volume v) {
    return new Volume(
        v.spec(),
        v.info(),
        v.detaches(),
        v.stage(),
        v.suspended(),
        v.attachments().stream().map(this::shiftAttachment).toList(),
        v.epochs(),
        v.keepers(),
        v.faults(),
        v.createdAt(),
        shift(v.updatedAt()));
  }

  private Attachment shiftAttachment(Attachment a) {
    return new Attachment(
        a.host(), a.epoch(), a.phase(), shift(a.since()), a.context(), a.grants(), a.presumed());
  }

  private Deployments shiftDeployments(Deployments before) {
    return new Deployments(
        mapValues(
            before.all(),
            each ->
                each.value().state().hasEnded()
                    ? each
                    : each.withClockShift(shiftDeployment(each.value()), 0)),
        mapValues(before.underWay(), changes -> mapValues(changes, this::shiftApplied)));
  }

  private Deployment shiftDeployment(Deployment d) {
    Meta origin = d.origin().withTime(shift(d.origin().time()), d.origin().clockOffset());
    return new Deployment(
        d.spec(),
        d.labels(),
        d.changes(),
        origin,
        shift(d.updatedAt()),
        d.state(),
        d.finished(),
        d.failure(),
        d.abandoned());
  }

  private Deployments.Applied shiftApplied(Deployments.Applied change) {
    return new Deployments.Applied(change.revision(), shift(change.time()), change.rolledBack());
  }

  private Instant shift(Instant time) {
    return time.plusMillis(millis);
  }

  private @Nullable Instant shiftNullable(@Nullable Instant time) {
    return time == null ? null : shift(time);
  }

  private <K, T> PMap<K, Versioned<T>> shiftEntries(
      PMap<K, Versioned<T>> map, UnaryOperator<T> shifter) {
    return mapValues(map, each -> each.withClockShift(shifter.apply(each.value()), millis));
  }

  private static <K, V> PMap<K, V> mapValues(PMap<K, V> map, UnaryOperator<V> change) {
    PMap<K, V> changed = map;
    for (Map.Entry<K, V> each : map.entrySet()) {
      changed = changed.plus(each.getKey(), change.apply(each.getValue()));
    }
    return changed;
  }
}
