package io.skep.state;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.data.CopyState;
import io.skep.model.data.LastBackup;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.TaskSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Relates backup jobs to the local volumes that they back up. A {@link VolumeRecord} is what the
 * managers know of a volume on one node, and a {@link SlotUse} is a slot (replica) that uses it.
 */
public record VolumeBackups(LocalData data) {
  /** A volume to back up, and the slot of a replicated service whose current data it holds. */
  public record Source(VolumeRecord volume, SlotUse slotUse) {}

  /**
   * Returns the volume that a backup task backs up. Job slot n prefers service slot n + 1, as jobs
   * count from 0 and services from 1, so a job with as many replicas covers all the service's data.
   */
  public Optional<Source> sourceOf(Task task) {
    return BackupLabels.volumes(task.spec()).stream()
        .flatMap(name -> data.recordsNamed(name).stream())
        .flatMap(record -> nonJobUses(record).map(slotUse -> new Source(record, slotUse)))
        .filter(source -> source.slotUse().slot() != SlotUse.GLOBAL)
        .min(
            Comparator.comparing((Source it) -> it.slotUse().slot() != task.slot() + 1)
                .thenComparingLong(it -> it.slotUse().slot()));
  }

  /** Returns a backup task's source volume if that is now on another node, as after a restore. */
  public Optional<VolumeRecord> sourceOnOtherNode(Task task) {
    return data.view()
        .service(task.serviceId())
        .map(job -> job.value().spec())
        .filter(job -> BackupLabels.isBackup(job) && !job.isGlobal() && task.nodeId() != null)
        .flatMap(_ -> sourceOf(task))
        .map(Source::volume)
        .filter(volume -> !data.currentNode(volume.host()).equals(task.nodeId()));
  }

  /** Returns the task's spec for a node, with {@code SKEP_DATA_SINCE} set for a backup task. */
  public TaskSpec specWithBackupEnv(Task task, NodeId node) {
    if (!"true".equals(task.serviceLabels().get(BackupLabels.BACKUP))
        || OneOffNames.isOneOff(task.serviceId())) { // a task of skep run
      return task.spec();
    }
    return dataSince(
            BackupLabels.volumes(task.spec()).stream()
                .flatMap(name -> data.find(node, name).stream()))
        .map(time -> BackupLabels.withVariable(task.spec(), BackupLabels.DATA_SINCE, time))
        .orElse(task.spec());
  }

  /** Returns the time since which all of these volumes have had their current data. */
  public static Optional<Instant> dataSince(Stream<VolumeRecord> volumes) {
    return volumes.flatMap(record -> Stream.ofNullable(record.dataSince())).max(Instant::compareTo);
  }

  private Stream<SlotUse> nonJobUses(VolumeRecord record) {
    return data.usersNeedingData(record).stream()
        .filter(
            slotUse ->
                data.service(slotUse.service())
                    .filter(it -> !it.spec().runsToCompletion())
                    .isPresent());
  }

  /** Whether a service needs the files in a volume, and no existing job has backed it up. */
  public boolean lacksBackup(VolumeRecord record) {
    LastBackup last = record.lastBackup();
    return record.state() == CopyState.FILLED // has files
        && nonJobUses(record).findAny().isPresent()
        && (last == null || jobsFor(List.of(record.name())).isEmpty());
  }

  /** Returns the backup jobs that mount all of these volumes, sorted by name. */
  public List<Service> jobsFor(List<String> volumes) {
    return data.view().services().values().stream()
        .map(Versioned::value)
        .filter(service -> BackupLabels.isBackup(service.spec()))
        .filter(
            job ->
                Stream.ofNullable(job.spec().taskTemplate())
                    .anyMatch(task -> BackupLabels.volumes(task).containsAll(volumes)))
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  /** Whether any volume of a service has been backed up, on any node. */
  public boolean hasBackup(String service) {
    return data.view().shared().localVolumes().namesByService().containsKey(service)
        && data.recordsOf(service).stream().anyMatch(record -> record.lastBackup() != null);
  }
}
