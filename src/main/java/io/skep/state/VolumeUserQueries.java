package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Queries on the <i>users</i> of local volumes (the service slots, or replicas, that have mounted
 * them). Distinguishes services that store their data in a volume from jobs, such as backups, that
 * only access it. A <i>record</i> describes one volume on one node. A slot's <i>home</i> is the
 * node that has its current copy of the volume.
 */
public record VolumeUserQueries(LocalData data) {
  /** Whether the user is a job, and the volume also has a user that is not a job. */
  public boolean isGuestJob(VolumeRecord record, SlotUse user) {
    return isJob(user) && !record.users().stream().allMatch(this::isJob);
  }

  private boolean isJob(SlotUse user) {
    return data.service(user.service()).filter(it -> it.spec().runsToCompletion()).isPresent();
  }

  /** Returns the users that started on another node without this volume, an unresolved loss. */
  public Stream<SlotUse> usersThatMovedAway(VolumeRecord record) {
    return record.users().stream()
        .filter(user -> user.loss() == SlotUse.Loss.LEFT && data.hasUnresolvedLoss(record, user));
  }

  /** Whether the user's service is removed, and would find its files here if deployed again. */
  public boolean mayBeRedeployed(VolumeRecord record, SlotUse user) {
    return data.service(user.service()).isEmpty()
        && record.state().mayHoldData()
        && !record.state().isLost();
  }

  /** Whether the volume is empty, and is the current copy only for jobs. */
  public boolean isEmptyJobVolume(VolumeRecord record) {
    return record.state() == CopyState.EMPTY
        && data.currentUsers(record).stream().allMatch(this::isJob);
  }

  /** Whether the home's volume may have files and only jobs use it; true if it has no record. */
  public boolean hasJobOnlyFiles(SlotData.Home home) {
    return data.find(data.currentNode(home), home.volume())
        .map(
            record -> record.state().mayHoldData() && record.users().stream().allMatch(this::isJob))
        .orElse(true);
  }

  /**
   * Returns the homes of the slots that need one of the task's named volumes and have had files in
   * it: one home per node, lowest slot first. Slots without a task count only if no slot has one.
   */
  public List<SlotData.Home> homesWithFiles(TaskSpec task) {
    List<SlotUse> all = new ArrayList<>();
    List<SlotUse> withTasks = new ArrayList<>();
    Stream.concat(LocalVolumes.writable(task).stream(), LocalVolumes.readOnly(task).stream())
        .flatMap(name -> data.recordsNamed(name).stream())
        .filter(record -> record.state() == CopyState.FILLED || record.state().isLost())
        .forEach(
            record ->
                data.usersNeedingData(record).stream()
                    .filter(user -> !isJob(user))
                    .forEach(
                        user -> {
                          all.add(user);
                          data.runnableTasks(record, user)
                              .findAny()
                              .ifPresent(_ -> withTasks.add(user));
                        }));
    Map<NodeId, SlotData.Home> homes = new LinkedHashMap<>();
    (withTasks.isEmpty() ? all : withTasks)
        .stream()
            .sorted(Comparator.comparingLong(SlotUse::slot))
            .flatMap(user -> data.home(user).stream())
            .forEach(home -> homes.putIfAbsent(data.currentNode(home), home));
    return List.copyOf(homes.values());
  }

  /** Returns a non-empty volume that a running task of the service uses; empty for a job. */
  public Optional<VolumeRecord> nonEmptyVolumeInUse(String service) {
    return data.nonEmptyVolumes(
            service,
            (record, user) ->
                !isJob(user) && data.runnableTasks(record, user).anyMatch(Task::isRunning))
        .findFirst();
  }
}
