package io.skep.state;

import io.skep.entity.data.DataEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.DataHost;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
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
 * Applies one event to the records of local volumes in the swarm's state ({@link SwarmView}), after
 * the {@link DataHomes} were updated.
 *
 * <p>A record describes one volume on one host, and its <i>users</i> are the service slots that
 * have mounted it. A slot's <i>home</i> is the node that should have its data, and the volume there
 * is its <i>current copy</i>. A user's {@link Loss} says how the slot has lost data: it {@code
 * LEFT} the volume for another node, {@code STARTED_EMPTY}, or was {@code REVERTED} to an older
 * volume; {@code ACCEPTED} means that an operator has agreed to go on without the volume. A
 * volume's ID is a marker next to its files. A <i>guest job</i>, such as a backup, mounts another
 * service's volume. A <i>move</i> transfers volumes to another node.
 */
final class VolumeRecordFold {
  /** Limits the records of removed services, and those of global services on removed nodes. */
  private static final int MAX_UNUSED_RECORDS = 5_000;

  private final long index;
  private final Instant time;
  private SwarmView view;

  private VolumeRecordFold(SwarmView view, long index, Instant time) {
    this.view = view;
    this.time = time;
    this.index = index;
  }

  static SwarmView afterEvent(SwarmView before, SwarmView after, LoggedEvent logged) {
    VolumeRecordFold fold =
        new VolumeRecordFold(after, logged.index(), logged.recorded().meta().time());
    switch (logged.recorded().event()) {
      case TaskEvent.TaskStatusChanged(TaskStatus status) when DataHomes.hasStarted(status) ->
          after
              .task(new TaskId(logged.id()))
              .ifPresent(task -> fold.onTaskStarted(before, task.value(), status));
      case TaskEvent.TaskStatusChanged(TaskStatus status)
          when status.state() == TaskState.COMPLETE ->
          before
              .task(new TaskId(logged.id()))
              .ifPresent(task -> fold.onTaskCompleted(task.value()));
      case MoveEvent.Step step ->
          after
              .shared()
              .moves()
              .get(new MoveId(logged.id()))
              .ifPresent(
                  move ->
                      new MovedVolumeRecords(fold, logged.index())
                          .apply(move.value().spec(), step));
      case ServiceEvent.ServiceRemoved _ -> {
        before
            .service(new ServiceId(logged.id()))
            .ifPresent(
                service -> fold.removeGuestJob(new LocalData(before), service.value().name()));
        fold.evictUnusedRecords();
      }
      case NodeEvent.NodeRemoved _ -> fold.evictUnusedRecords();
      case DataEvent event -> fold.apply(event);
      default -> {}
    }
    return fold.view;
  }

  LocalData data() {
    return new LocalData(view);
  }

  private void updateRecords(UnaryOperator<VolumeRecords> change) {
    view =
        view.withShared(
            view.index(),
            view.shared().withLocalVolumes(change.apply(view.shared().localVolumes())));
  }

  void put(VolumeRecord record) {
    if (!record.equals(view.shared().localVolumes().named(record.name()).get(record.host().id()))) {
      updateRecords(
          records ->
              records.with(
                  (record.dataSince() == null ? withNewHistory(record) : record)
                      .withVersion(index)));
    }
  }

  /** Marks the data as first seen now, and as never backed up. */
  private VolumeRecord withNewHistory(VolumeRecord record) {
    return record.withDataHistory(time, null);
  }

  private void remove(VolumeRecord record) {
    updateRecords(records -> records.without(record));
  }

  /** Finds or creates the record. Removes one stored under an earlier node ID of the host. */
  private VolumeRecord recordFor(DataHost host, String name) {
    Optional<VolumeRecord> found = data().find(host.id(), name);
    found.filter(it -> !it.host().id().equals(host.id())).ifPresent(this::remove);
    return found.orElse(VolumeRecord.of(name, host)).withHost(host);
  }

  private void onTaskStarted(SwarmView before, Task task, TaskStatus status) {
    NodeId node = task.nodeId();
    ServiceId id = OneOffNames.realServiceId(task.serviceId()); // differs for a one-off task
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (node == null || service == null || view.node(node).isEmpty()) {
      return;
    }
    long slot = service.spec().isGlobal() ? SlotUse.GLOBAL : task.slot();
    Optional<ContainerStatus> container = Optional.ofNullable(status.containerStatus());
    List<String> remote = container.map(ContainerStatus::remoteVolumes).orElse(List.of());
    Map<String, String> sources = new TreeMap<>();
    for (String source : LocalVolumes.writable(task.spec())) {
      String name = DataHomes.volumeName(source, task, node, view.node(node).orElseThrow().value());
      if (remote.contains(source)) { // the engine stores it elsewhere, so it is not local
        data().find(node, name).ifPresent(this::remove);
      } else if (LocalVolumes.isVolumeName(name)) {
        sources.put(name, source);
      }
    }
    container
        .map(ContainerStatus::keptVolumes) // anonymous, retained for the slot's next task
        .orElse(List.of())
        .forEach(name -> sources.put(name, AnonymousVolumes.PLACEHOLDER));
    sources.forEach(
        (name, source) ->
            recordUse(
                before,
                task,
                recordFor(data().host(node), name),
                new SlotUse(service.name(), id, slot, source, Loss.NONE)));
  }

  /** Records a run of a backup job. Ignores one-off commands of the job, such as a listing. */
  private void onTaskCompleted(Task task) {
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
        .forEach(record -> put(record.withDataHistory(record.dataSince(), backup)));
  }

  /** Records a user of a volume. If the slot's home has changed, records a loss on its old copy. */
  private void recordUse(SwarmView before, Task task, VolumeRecord record, SlotUse user) {
    LocalData dataBefore = new LocalData(before);
    Loss previousLoss =
        record.users().stream()
            .filter(user::isSameMount)
            .map(SlotUse::loss)
            .findFirst()
            .orElse(Loss.NONE);
    boolean isCurrent = data().isCurrentCopy(record, user);
    boolean hasReturned =
        previousLoss == Loss.LEFT && isCurrent && !dataBefore.isCurrentCopy(record, user);
    // A slot that returns to a copy with data keeps its loss until the node confirms the volume.
    boolean isResolved =
        previousLoss == Loss.ACCEPTED || (hasReturned && !record.state().mayHoldData());
    VolumeRecord next =
        record.with(user.withLoss(isCurrent && isResolved ? Loss.NONE : previousLoss));
    if (isCurrent && (!dataBefore.isCurrentCopy(record, user) || record.users().isEmpty())) {
      next = next.withCurrentSince(index);
    }
    if (!record.state().mayHoldData()
        || (!dataBefore.isCurrentCopy(record, user)
            && dataBefore.usersNeedingData(record).isEmpty())) {
      // The node's pre-start check expected no data here and the task may write, so the recorded
      // content may be outdated.
      next = next.with(record.content().invalidated());
    }
    put(
        user.slot() == SlotUse.GLOBAL
            ? next
            : next.withOwner(dataBefore.retainedVolumes().labelsWithAdoptedVolumes(task)));
    // An update that sends a slot back to the copy that it had left is an operator's repair.
    boolean isRepair = hasReturned && task.isMadeByUpdate();
    if (dataBefore.home(user).isPresent()
        && view.supports(Feature.VOLUME_RECORDS)
        && data().needsData(user)
        && !dataBefore
            .home(user)
            .map(SlotData.Home::node)
            .equals(data().home(user).map(SlotData.Home::node))) {
      for (VolumeRecord oldCopy : data().recordsOf(user.service())) {
        if (dataBefore.isCurrentCopy(oldCopy, user) && !data().isCurrentCopy(oldCopy, user)) {
          boolean isIntended = isRepair || data().users().isGuestJob(oldCopy, user);
          put(
              oldCopy.mapUsers(
                  each ->
                      each.isSameMount(user)
                          ? each.withLoss(isIntended ? Loss.ACCEPTED : each.loss().afterLeaving())
                          : each));
        }
      }
    }
  }

  /** Renames a record to {@code copy}; drops it if that is null, as the volume had no files. */
  void renameOrDrop(DataHost host, String name, @Nullable String copy) {
    data()
        .find(host.id(), name)
        .ifPresent(
            record -> {
              remove(record);
              Optional.ofNullable(copy).map(record::renamedTo).ifPresent(this::put);
            });
  }

  private void apply(DataEvent event) {
    switch (event) {
      case DataEvent.OfVolume ofVolume ->
          data()
              .find(ofVolume.target().host().id(), ofVolume.target().volume())
              .filter(record -> record.version() == ofVolume.target().version())
              .ifPresent(record -> apply(ofVolume, record));
      // The slot may start anywhere, without its data.
      case DataEvent.SlotReleased(String service, long slot) -> {
        updateHomes(homes -> homes.without(service, slot, _ -> true));
        acceptLoss(service, user -> user.slot() == slot);
      }
      case DataEvent.SlotsReturned returned -> onSlotsReturned(returned);
      case DataEvent.LossAccepted(String service) -> acceptLoss(service, _ -> true);
    }
  }

  private void apply(DataEvent.OfVolume event, VolumeRecord before) {
    VolumeRecord record = recordFor(event.target().host(), before.name());
    VolumeRecord.Content oldContent = record.content();
    switch (event) {
      case DataEvent.VolumeSeen seen -> {
        VolumeRecord next =
            record
                .with(oldContent.with(seen.id(), seen.state(), ""))
                .mapUsers(
                    user ->
                        data().isCurrentCopy(record, user)
                            ? withCurrentServiceId(
                                user.withLoss(lossAfter(seen, before, user.loss())))
                            : user);
        // A new ID means new data. But while a slot has an unresolved loss, the record keeps the
        // backup of the earlier data, which a restore needs.
        boolean hasNewData =
            !oldContent.lastId().isEmpty()
                && !oldContent.lastId().equals(seen.id())
                && !oldContent.isPreviousId(seen.id())
                && next.users().stream().allMatch(user -> user.loss() == Loss.NONE);
        put(hasNewData ? withNewHistory(next) : next);
      }
      case DataEvent.VolumeLost lost ->
          put(record.with(oldContent.with(oldContent.id(), lost.state(), lost.movedTo())));
      // Tasks may start with an empty volume.
      case DataEvent.VolumeGivenUp(var _, boolean byOperator) -> {
        Loss loss = byOperator ? Loss.NONE : Loss.STARTED_EMPTY;
        put(
            record
                .with(oldContent.with("", CopyState.GIVEN_UP, ""))
                .mapUsers(user -> data().isCurrentCopy(record, user) ? user.withLoss(loss) : user));
        // Skips global services, whose volumes on other nodes are not copies of this one.
        data().currentUsers(record).stream()
            .filter(user -> byOperator && user.slot() != SlotUse.GLOBAL)
            .forEach(user -> acceptLoss(user.service(), user::isSameMount));
      }
      case DataEvent.SecondWritersSeen seen -> // Several containers run one program on the volume.
          put(
              record.with(
                  new VolumeRecord.Content(
                      oldContent.id(),
                      oldContent.state(),
                      oldContent.movedTo(),
                      oldContent.formerIds(),
                      seen.containers())));
      case DataEvent.VolumeDropped _ -> forget(record);
    }
  }

  /**
   * Returns a user's loss after the node has reported the volume. A lost volume that reappears
   * clears the loss, unless another volume of that name received files in the meantime.
   */
  private static Loss lossAfter(DataEvent.VolumeSeen seen, VolumeRecord before, Loss previousLoss) {
    VolumeRecord.Content oldContent = before.content();
    if (previousLoss == Loss.LEFT) {
      return oldContent.lastId().isEmpty() || oldContent.lastId().equals(seen.id())
          ? Loss.NONE
          : Loss.STARTED_EMPTY;
    }
    if (seen.state() == CopyState.FILLED && oldContent.isPreviousId(seen.id())) {
      return oldContent.state().mayHoldData() ? Loss.REVERTED : Loss.NONE;
    }
    // A volume with files on another disk counts as a restore only after a recorded loss, or if the
    // host has rejoined under a new node ID. Otherwise it is taken for a stale leftover.
    boolean isOtherDisk =
        oldContent.state() == CopyState.FILLED
            && seen.state() == CopyState.FILLED
            && before.host().id().equals(seen.target().host().id())
            && FoundVolume.areOfDifferentDisks(oldContent.id(), seen.id());
    return isOtherDisk ? Loss.REVERTED : previousLoss;
  }

  private SlotUse withCurrentServiceId(SlotUse user) {
    ServiceId id = view.serviceNamed(user.service()).orElse(user.serviceId());
    return new SlotUse(user.service(), id, user.slot(), user.source(), user.loss());
  }

  /** Removes a record, and also the home of each mount for which it was the last current copy. */
  private void forget(VolumeRecord record) {
    List<SlotUse> users = data().currentUsers(record);
    remove(record);
    for (SlotUse user : users) {
      if (data().recordsOf(user.service()).stream()
          .noneMatch(other -> data().currentUsers(other).stream().anyMatch(user::isSameMount))) {
        updateHomes(homes -> homes.without(user.service(), user.slot(), user.source()::equals));
      }
    }
  }

  /** Switches slots back to older copies, after renaming the volumes that are in their way. */
  private void onSlotsReturned(DataEvent.SlotsReturned event) {
    LocalData dataBefore = data();
    event.replaced().forEach((name, copy) -> renameOrDrop(event.host(), name, copy));
    for (DataEvent.Returned each : event.volumes()) {
      SlotUse user = each.user();
      Optional<VolumeRecord> copy = data().find(event.host().id(), each.copy());
      copy.filter(_ -> !each.copy().equals(each.volume())).ifPresent(this::remove);
      VolumeRecord record = recordFor(event.host(), each.volume());
      // Data restored from a backup inherit the backup history of the copy that they replace.
      VolumeRecord source =
          dataBefore
              .currentCopy(record, user)
              .filter(_ -> BackupLabels.isRestored(each.copy(), each.volume()))
              .or(() -> copy)
              .orElse(record);
      put(
          record
              .withDataHistory(source.dataSince(), source.lastBackup())
              .with(VolumeRecord.Content.unreported(CopyState.FILLED))
              .with(user)
              .withCurrentSince(index)
              .withOwner(source.owner()));
      boolean followsMove = // a move that is missing from the log
          data().recordsOf(user.service()).stream()
              .anyMatch(old -> old.state() == CopyState.MOVED && data().isCurrentCopy(old, user));
      updateHomes(
          homes -> homes.withSlotReturned(user, each.volume(), event.host(), index, followsMove));
      acceptLoss(user.service(), other -> other.slot() == user.slot());
    }
  }

  private void acceptLoss(String service, Predicate<SlotUse> filter) {
    for (VolumeRecord record : data().recordsOf(service)) {
      put(
          record.mapUsers(
              user ->
                  user.service().equals(service) && filter.test(user)
                      ? user.withLoss(
                          data().isCurrentCopy(record, user) ? Loss.NONE : Loss.ACCEPTED)
                      : user));
    }
  }

  private void updateHomes(UnaryOperator<DataHomes> change) {
    view =
        view.withShared(view.index(), view.shared().withHomes(change.apply(view.shared().homes())));
  }

  /** Removes a deleted guest job from the users of other services' volumes. */
  private void removeGuestJob(LocalData dataBefore, String service) {
    for (VolumeRecord record : data().recordsOf(service)) {
      List<SlotUse> others =
          record.users().stream()
              .filter(
                  user ->
                      !user.service().equals(service)
                          || !dataBefore.users().isGuestJob(record, user))
              .toList();
      if (others.size() < record.users().size()) {
        remove(record);
        put(record.withUsers(others));
      }
    }
  }

  private void evictUnusedRecords() {
    if (view.shared().localVolumes().byName().values().stream().mapToLong(Map::size).sum()
        > MAX_UNUSED_RECORDS) {
      data().all().stream()
          .filter(
              record ->
                  data().isGlobalOnRemovedNode(record)
                      || record.services().stream()
                          .allMatch(name -> view.serviceNamed(name).isEmpty()))
          .sorted(Comparator.comparingLong(VolumeRecord::version).reversed())
          .skip(MAX_UNUSED_RECORDS)
          .toList()
          .forEach(this::remove);
    }
  }
}
