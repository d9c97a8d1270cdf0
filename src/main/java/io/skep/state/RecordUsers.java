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

/** Tells the services that keep data in a volume from the jobs that only visit it. */
public record RecordUsers(LocalData data) {
  /** Whether a user is a job, such as a backup, on the volume of a service that is none. */
  public boolean isGuest(VolumeRecord record, SlotUse user) {
    return isJob(user) && !record.users().stream().allMatch(this::isJob);
  }

  private boolean isJob(SlotUse user) {
    return data.service(user.service()).filter(it -> it.spec().runsToCompletion()).isPresent();
  }

  /** Returns the users that run without a volume, unless somebody has accepted that. */
  public Stream<SlotUse> whoLeft(VolumeRecord record) {
    return record.users().stream()
        .filter(user -> user.loss() == SlotUse.Loss.LEFT && data.hasOpenLoss(record, user));
  }

  /** Whether a user's service is removed, and would find its files here if it is deployed again. */
  public boolean mayComeBack(VolumeRecord record, SlotUse user) {
    return data.service(user.service()).isEmpty()
        && record.state().needsProtection()
        && !record.state().isLost();
  }

  /** Whether a volume is empty, and is the current copy of nothing but jobs. */
  public boolean isLeftoverOfJobs(VolumeRecord record) {
    return record.state() == CopyState.EMPTY
        && data.currentUsers(record).stream().allMatch(this::isJob);
  }

  /** Whether a home of a job has files that are no other service's. */
  public boolean hasFilesOfJobs(SlotData.Home home) {
    return data.find(data.node(home), home.volume())
        .map(
            record ->
                record.state().needsProtection() && record.users().stream().allMatch(this::isJob))
        .orElse(true);
  }

  /**
   * Returns the homes of the slots that need one of a task's named volumes and have had files in
   * it, one for each node, lowest slot first. Slots without a task count only if no other has one.
   */
  public List<SlotData.Home> homesOfFiles(TaskSpec task) {
    List<SlotUse> all = new ArrayList<>();
    List<SlotUse> live = new ArrayList<>();
    Stream.concat(LocalVolumes.of(task).stream(), LocalVolumes.onlyRead(task).stream())
        .flatMap(name -> data.named(name).stream())
        .filter(record -> record.state() == CopyState.FILLED || record.state().isLost())
        .forEach(
            record ->
                data.needing(record).stream()
                    .filter(user -> !isJob(user))
                    .forEach(
                        user -> {
                          all.add(user);
                          data.tasks(record, user).findAny().ifPresent(_ -> live.add(user));
                        }));
    Map<NodeId, SlotData.Home> homes = new LinkedHashMap<>();
    (live.isEmpty() ? all : live)
        .stream()
            .sorted(Comparator.comparingLong(SlotUse::slot))
            .flatMap(user -> data.home(user).stream())
            .forEach(home -> homes.putIfAbsent(data.node(home), home));
    return List.copyOf(homes.values());
  }

  /** Returns a volume with files for which a service, which is no job, has a task. */
  public Optional<VolumeRecord> runningWithFiles(String service) {
    return data.filledFor(
            service,
            (record, user) -> !isJob(user) && data.tasks(record, user).anyMatch(Task::isRunning))
        .findFirst();
  }
}
