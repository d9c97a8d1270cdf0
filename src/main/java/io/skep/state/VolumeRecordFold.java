package io.skep.state;

import io.skep.entity.data.DataEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.DataHost;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.TaskId;
import io.skep.model.data.CopyState;
import io.skep.model.data.FoundVolume;
import io.skep.model.data.LastBackup;
import io.skep.model.data.SlotUse;
import io.skep.model.data.SlotUse.Loss;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies one event to the records of local volumes, after the {@link DataHomes} were updated.
 *
 * <p>A record describes one volume on one host, and its <i>users</i> are the service slots that
 * have mounted it. A slot's <i>home</i> is the node that should have its data, and the volume there
 * is its <i>current copy</i>. A user's {@link Loss} says how the slot has lost data.
 */
final class VolumeRecordFold {
  /** The limit on records whose services are removed, or are global and have lost the node. */
  private static final int MAX_UNUSED = 5_000;

  private final long index;
  private final Instant time;
  private SwarmView view;

  private VolumeRecordFold(SwarmView view, long index, Instant time) {
    this.view = view;
    this.time = time;
    this.index = index;
  }

  /** Returns the view with its volume records updated for an event of any kind. */
  static SwarmView follow(SwarmView before, SwarmView after, LoggedEvent logged) {
    VolumeRecordFold fold =
        new VolumeRecordFold(after, logged.index(), logged.recorded().meta().time());
    switch (logged.recorded().event()) {
      case TaskEvent.TaskStatusChanged(TaskStatus status) when DataHomes.hasStarted(status) ->
          after
              .task(new TaskId(logged.id()))
              .ifPresent(task -> fold.started(before, task.value(), status));
      case TaskEvent.TaskStatusChanged(TaskStatus status)
          when status.state() == TaskState.COMPLETE ->
          before.task(new TaskId(logged.id())).ifPresent(task -> fold.completed(task.value()));
      case MoveEvent.Step step ->
          after
              .shared()
              .moves()
              .get(new MoveId(logged.id()))
              .ifPresent(move -> fold.moved(move.value().spec(), step));
      case ServiceEvent.ServiceRemoved _ -> {
        before
            .service(new ServiceId(logged.id()))
            .ifPresent(service -> fold.dropGuest(new LocalData(before), service.value().name()));
        fold.bound();
      }
      case NodeEvent.NodeRemoved _ -> fold.bound();
      case DataEvent event -> fold.apply(event);
      default -> {}
    }
    return fold.view;
  }

  private LocalData data() {
    return new LocalData(view);
  }

  private void change(UnaryOperator<VolumeRecords> change) {
    view =
        view.withShared(
            view.index(),
            view.shared().withLocalVolumes(change.apply(view.shared().localVolumes())));
  }

  private void put(VolumeRecord record) {
    if (!record.equals(view.shared().localVolumes().named(record.name()).get(record.host().id()))) {
      change(
          records -> records.with((record.dataSince() == null ? asNew(record) : record).at(index)));
    }
  }

  private VolumeRecord asNew(VolumeRecord record) {
    return record.withHistory(time, null);
  }

  private void remove(VolumeRecord record) {
    change(records -> records.without(record));
  }

  /**
   * Returns the volume's record for the host's current node ID, or a new record. Removes a record
   * that is stored under an earlier ID of the host.
   */
  private VolumeRecord take(DataHost host, String name) {
    Optional<VolumeRecord> found = data().find(host.id(), name);
    found.filter(it -> !it.host().id().equals(host.id())).ifPresent(this::remove);
    return found.orElse(VolumeRecord.of(name, host)).on(host);
  }

  private void started(SwarmView before, Task task, TaskStatus status) {
    NodeId node = task.nodeId();
    ServiceId id = OneOff.owner(task.serviceId());
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (node == null || service == null || view.node(node).isEmpty()) {
      return;
    }
    long slot = service.spec().isGlobal() ? SlotUse.GLOBAL : task.slot();
    Optional<ContainerStatus> container = Optional.ofNullable(status.containerStatus());
    List<String> remote = container.map(ContainerStatus::remoteVolumes).orElse(List.of());
    Map<String, String> sources = new TreeMap<>();
    for (String source : LocalVolumes.of(task.spec())) {
      String name = DataHomes.expanded(source, task, node, view.node(node).orElseThrow().value());
      if (remote.contains(source)) {
        data().find(node, name).ifPresent(this::remove);
      } else if (LocalVolumes.isName(name)) {
        sources.put(name, source);
      }
    }
    container
        .map(ContainerStatus::keptVolumes)
        .orElse(List.of())
        .forEach(name -> sources.put(name, AnonymousVolumes.SOURCE));
    sources.forEach(
        (name, source) ->
            used(
                before,
                task,
                take(data().host(node), name),
                new SlotUse(service.name(), id, slot, source, Loss.NONE)));
  }

  /** Records a run of a backup job. Ignores one-off commands of the job, such as a listing. */
  private void completed(Task task) {
    NodeId node = task.nodeId();
    if (node == null
        || !"true".equals(task.serviceLabels().get(BackupLabels.BACKUP))
        || !task.isRunnable()
        || view.service(task.serviceId())
            .filter(it -> it.value().spec().runsToCompletion())
            .isEmpty()) {
      return;
    }
    LastBackup backup =
        new LastBackup(
            task.serviceName(),
            task.slot(),
            Objects.requireNonNullElse(task.runningAt(), task.updatedAt()));
    BackupLabels.volumes(task.spec()).stream()
        .flatMap(name -> data().find(node, name).stream())
        .filter(record -> !record.state().isLost())
        .toList()
        .forEach(record -> put(record.withHistory(record.dataSince(), backup)));
  }

  /** Records a user of a volume, and marks the copies that its slot has left for this one. */
  private void used(SwarmView before, Task task, VolumeRecord record, SlotUse user) {
    LocalData earlier = new LocalData(before);
    Loss had =
        record.users().stream()
            .filter(user::sameAs)
            .map(SlotUse::loss)
            .findFirst()
            .orElse(Loss.NONE);
    boolean isCurrent = data().isCurrent(record, user);
    boolean isBack = had == Loss.LEFT && isCurrent && !earlier.isCurrent(record, user);
    // A slot that returns to a copy with data keeps its loss until the node confirms the volume.
    boolean isMended = had == Loss.ACCEPTED || (isBack && !record.state().needsProtection());
    VolumeRecord next = record.with(user.with(isCurrent && isMended ? Loss.NONE : had));
    if (isCurrent && (!earlier.isCurrent(record, user) || record.users().isEmpty())) {
      next = next.madeCurrentAt(index);
    }
    if (!record.state().needsProtection()
        || (!earlier.isCurrent(record, user) && earlier.needing(record).isEmpty())) {
      // The node's pre-start check expected no data here and the task may write, so the recorded
      // content may be outdated.
      next = next.with(record.content().unseen());
    }
    put(user.slot() == SlotUse.GLOBAL ? next : next.ownedBy(earlier.kept().withAdopted(task)));
    // An update that sends a slot back to the copy that it had left is an operator's repair.
    boolean isRepair = isBack && task.isMadeByUpdate();
    if (earlier.home(user).isPresent()
        && view.allows(Feature.VOLUME_RECORDS)
        && data().wants(user)
        && !earlier
            .home(user)
            .map(SlotData.Home::node)
            .equals(data().home(user).map(SlotData.Home::node))) {
      for (VolumeRecord old : data().of(user.service())) {
        if (earlier.isCurrent(old, user) && !data().isCurrent(old, user)) {
          boolean isMeant = isRepair || data().users().isGuest(old, user);
          put(
              old.mapUsers(
                  each ->
                      each.sameAs(user)
                          ? each.with(isMeant ? Loss.ACCEPTED : each.loss().afterLeaving())
                          : each));
        }
      }
    }
  }

  private void moved(MoveSpec move, MoveEvent.Step step) {
    switch (step) {
      case MoveEvent.DataMoved moved -> {
        DataHost to = LocalData.host(moved.to());
        for (String name : moved.volumes()) {
          Optional<VolumeRecord> gone =
              data()
                  .find(to.id(), name)
                  .filter(
                      it -> it.state().needsProtection() && !moved.replaced().containsKey(name));
          setAside(to, name, moved.replaced().get(name));
          data().find(moved.from().id(), name).ifPresent(old -> arrived(old, to));
          gone.ifPresent(
              lost -> data().find(to.id(), name).ifPresent(next -> replacedLost(lost, next)));
        }
      }
      case MoveEvent.OldCopyKept kept ->
          move.parts().get(kept.part()).volumes().stream()
              .flatMap(name -> data().find(move.from().id(), name).stream())
              // Skips volumes that a later move has brought back, because the node does not rename
              // those.
              .filter(
                  old ->
                      data().currentUsers(old).stream().allMatch(it -> it.slot() == SlotUse.GLOBAL))
              .toList()
              .forEach(old -> setAside(old.host(), old.name(), kept.names().get(old.name())));
      case MoveEvent.CopyDiscarded discarded ->
          discarded
              .kept()
              .forEach(
                  (name, copy) ->
                      data()
                          .find(data().node(LocalData.host(move.from())), name)
                          .ifPresent(
                              source ->
                                  abandoned(
                                      source,
                                      LocalData.host(move.parts().get(discarded.part()).to()),
                                      copy)));
      default -> {}
    }
  }

  /**
   * Records the new copy of a moved volume, which gets its own ID. A slot that had left the old
   * copy now counts as having left the new one.
   */
  private void arrived(VolumeRecord old, DataHost to) {
    List<SlotUse> slots = old.users().stream().filter(it -> it.slot() != SlotUse.GLOBAL).toList();
    if (!slots.isEmpty()) {
      put(
          old.on(to)
              .with(VolumeRecord.Content.of(old.state()))
              .withUsers(slots)
              .madeCurrentAt(index));
    }
    put(withoutLoss(old));
  }

  /** Keeps the loss of slots that had left a lost copy, when a move overwrites that copy. */
  private void replacedLost(VolumeRecord lost, VolumeRecord next) {
    VolumeRecord.Content after = lost.content().with("", CopyState.GIVEN_UP, "").unseen();
    put(
        next.with(after.with("", next.state(), ""))
            .mapUsers(
                user ->
                    lost.users().stream().anyMatch(it -> it.sameAs(user) && it.loss() == Loss.LEFT)
                        ? user.with(Loss.STARTED_EMPTY)
                        : user));
  }

  /**
   * Records the copy that an aborted move has kept. The source's state becomes unknown, because a
   * move keeps its copy when that may be the last one.
   */
  private void abandoned(VolumeRecord source, DataHost to, String copy) {
    put(withoutLoss(source).on(to).setAsideAs(copy));
    if (source.state() == CopyState.FILLED) {
      put(source.with(source.content().with(source.content().id(), CopyState.UNKNOWN, "")));
    }
  }

  private static VolumeRecord withoutLoss(VolumeRecord record) {
    return record.mapUsers(user -> user.with(Loss.NONE));
  }

  /** Renames a record to {@code copy}, or drops it if that is null because there were no files. */
  private void setAside(DataHost host, String name, @Nullable String copy) {
    data()
        .find(host.id(), name)
        .ifPresent(
            record -> {
              remove(record);
              Optional.ofNullable(copy).map(record::setAsideAs).ifPresent(this::put);
            });
  }

  private void apply(DataEvent event) {
    switch (event) {
      case DataEvent.OfVolume ofVolume ->
          data()
              .find(ofVolume.target().host().id(), ofVolume.target().volume())
              .filter(record -> record.version() == ofVolume.target().version())
              .ifPresent(record -> apply(ofVolume, record));
      case DataEvent.SlotReleased(String service, long slot) -> {
        homes(homes -> homes.without(service, slot, _ -> true));
        accept(service, user -> user.slot() == slot);
      }
      case DataEvent.SlotsReturned returned -> returned(returned);
      case DataEvent.LossAccepted(String service) -> accept(service, _ -> true);
    }
  }

  private void apply(DataEvent.OfVolume event, VolumeRecord before) {
    VolumeRecord record = take(event.target().host(), before.name());
    VolumeRecord.Content was = record.content();
    switch (event) {
      case DataEvent.VolumeSeen seen -> {
        VolumeRecord next =
            record
                .with(was.with(seen.id(), seen.state(), ""))
                .mapUsers(
                    user ->
                        data().isCurrent(record, user)
                            ? rebound(user.with(lossAfter(seen, before, user.loss())))
                            : user);
        // A slot with an unresolved loss keeps the backup of its earlier data, which a restore
        // needs.
        boolean startsAfresh =
            !was.lastId().isEmpty()
                && !was.lastId().equals(seen.id())
                && !was.isFormer(seen.id())
                && next.users().stream().allMatch(user -> user.loss() == Loss.NONE);
        put(startsAfresh ? asNew(next) : next);
      }
      case DataEvent.VolumeLost lost ->
          put(record.with(was.with(was.id(), lost.state(), lost.movedTo())));
      case DataEvent.VolumeGivenUp(var _, boolean asked) -> {
        Loss loss = asked ? Loss.NONE : Loss.STARTED_EMPTY;
        put(
            record
                .with(was.with("", CopyState.GIVEN_UP, ""))
                .mapUsers(user -> data().isCurrent(record, user) ? user.with(loss) : user));
        // Skips global services, whose volumes on other nodes are not copies of this one.
        data().currentUsers(record).stream()
            .filter(user -> asked && user.slot() != SlotUse.GLOBAL)
            .forEach(user -> accept(user.service(), user::sameAs));
      }
      case DataEvent.SecondWritersSeen seen ->
          put(
              record.with(
                  new VolumeRecord.Content(
                      was.id(), was.state(), was.movedTo(), was.formerIds(), seen.containers())));
      case DataEvent.VolumeDropped _ -> forget(record);
    }
  }

  /**
   * Returns a user's loss after the node has reported the volume. A lost volume that reappears
   * clears the loss, unless another volume of that name received files in the meantime.
   */
  private static Loss lossAfter(DataEvent.VolumeSeen seen, VolumeRecord before, Loss had) {
    VolumeRecord.Content was = before.content();
    if (had == Loss.LEFT) {
      return was.lastId().isEmpty() || was.lastId().equals(seen.id())
          ? Loss.NONE
          : Loss.STARTED_EMPTY;
    }
    if (seen.state() == CopyState.FILLED && was.isFormer(seen.id())) {
      return was.state().needsProtection() ? Loss.REVERTED : Loss.NONE;
    }
    // A filled volume on another disk counts as a restore only after a recorded loss or a rejoin.
    // Otherwise it is assumed to be a stale volume that the disk already had.
    boolean isOtherDisk =
        was.state() == CopyState.FILLED
            && seen.state() == CopyState.FILLED
            && before.host().id().equals(seen.target().host().id())
            && FoundVolume.areOfDifferentDisks(was.id(), seen.id());
    return isOtherDisk ? Loss.REVERTED : had;
  }

  private SlotUse rebound(SlotUse user) {
    ServiceId id = view.serviceNamed(user.service()).orElse(user.serviceId());
    return new SlotUse(user.service(), id, user.slot(), user.source(), user.loss());
  }

  /** Removes a record, and also the home of each mount for which it was the last current copy. */
  private void forget(VolumeRecord record) {
    List<SlotUse> users = data().currentUsers(record);
    remove(record);
    for (SlotUse user : users) {
      if (data().of(user.service()).stream()
          .noneMatch(other -> data().currentUsers(other).stream().anyMatch(user::sameAs))) {
        homes(homes -> homes.without(user.service(), user.slot(), user.source()::equals));
      }
    }
  }

  private void returned(DataEvent.SlotsReturned event) {
    LocalData earlier = data();
    event.replaced().forEach((name, copy) -> setAside(event.host(), name, copy));
    for (DataEvent.Returned each : event.volumes()) {
      SlotUse user = each.user();
      Optional<VolumeRecord> copy = data().find(event.host().id(), each.copy());
      copy.filter(_ -> !each.copy().equals(each.volume())).ifPresent(this::remove);
      VolumeRecord record = take(event.host(), each.volume());
      // Restored data inherit the backup history of the copy that they replace.
      VolumeRecord source =
          earlier
              .currentCopy(record, user)
              .filter(_ -> BackupLabels.isRestored(each.copy(), each.volume()))
              .or(() -> copy)
              .orElse(record);
      put(
          record
              .withHistory(source.dataSince(), source.lastBackup())
              .with(VolumeRecord.Content.of(CopyState.FILLED))
              .with(user)
              .madeCurrentAt(index)
              .ownedBy(source.owner()));
      boolean followsMove =
          data().of(user.service()).stream()
              .anyMatch(old -> old.state() == CopyState.MOVED && data().isCurrent(old, user));
      homes(homes -> homes.returned(user, each.volume(), event.host(), index, followsMove));
      accept(user.service(), other -> other.slot() == user.slot());
    }
  }

  private void accept(String service, Predicate<SlotUse> which) {
    for (VolumeRecord record : data().of(service)) {
      put(
          record.mapUsers(
              user ->
                  user.service().equals(service) && which.test(user)
                      ? user.with(data().isCurrent(record, user) ? Loss.NONE : Loss.ACCEPTED)
                      : user));
    }
  }

  private void homes(UnaryOperator<DataHomes> change) {
    view =
        view.withShared(view.index(), view.shared().withHomes(change.apply(view.shared().homes())));
  }

  /** Removes a deleted job, such as a backup, from the users of other services' volumes. */
  private void dropGuest(LocalData earlier, String service) {
    for (VolumeRecord record : data().of(service)) {
      List<SlotUse> others =
          record.users().stream()
              .filter(
                  user -> !user.service().equals(service) || !earlier.users().isGuest(record, user))
              .toList();
      if (others.size() < record.users().size()) {
        remove(record);
        put(record.withUsers(others));
      }
    }
  }

  private void bound() {
    if (view.shared().localVolumes().byName().values().stream().mapToLong(Map::size).sum()
        > MAX_UNUSED) {
      data().all().stream()
          .filter(
              record ->
                  data().isOfRemovedHost(record)
                      || record.services().stream()
                          .allMatch(name -> view.serviceNamed(name).isEmpty()))
          .sorted(Comparator.comparingLong(VolumeRecord::version).reversed())
          .skip(MAX_UNUSED)
          .toList()
          .forEach(this::remove);
    }
  }
}
