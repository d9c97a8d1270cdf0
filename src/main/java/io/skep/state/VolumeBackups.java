package io.skep.state;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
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

/** Connects backup jobs with the local volumes that they back up. */
public record VolumeBackups(LocalData data) {
  /** The current copy of a volume, and the slot of a replicated service that needs it. */
  public record Source(VolumeRecord volume, SlotUse user) {}

  /**
   * Returns what a task of a replicated backup job backs up. The job's slots count from 0 and those
   * of a service from 1, so a job with as many replicas as the service reaches all of their data.
   */
  public Optional<Source> sourceOf(Task task) {
    return BackupLabels.volumes(task.spec()).stream()
        .flatMap(name -> data.named(name).stream())
        .flatMap(record -> owners(record).map(user -> new Source(record, user)))
        .filter(source -> source.user().slot() != SlotUse.GLOBAL)
        .min(
            Comparator.comparing((Source it) -> it.user().slot() != task.slot() + 1)
                .thenComparingLong(it -> it.user().slot()));
  }

  /**
   * Returns the volume of a backup task if the slot has turned to a copy on another node since the
   * task got its own, as by a restore.
   */
  public Optional<VolumeRecord> leftBy(Task task) {
    return data.view()
        .service(task.serviceId())
        .map(job -> job.value().spec())
        .filter(job -> BackupLabels.isBackup(job) && !job.isGlobal() && task.nodeId() != null)
        .flatMap(_ -> sourceOf(task))
        .map(Source::volume)
        .filter(volume -> !data.node(volume.host()).equals(task.nodeId()));
  }

  /** Returns the spec with which a task runs on a node. A backup learns which data it has there. */
  public TaskSpec specOn(Task task, NodeId node) {
    if (!"true".equals(task.serviceLabels().get(BackupLabels.BACKUP))
        || OneOff.is(task.serviceId())) {
      return task.spec();
    }
    return since(
            BackupLabels.volumes(task.spec()).stream()
                .flatMap(name -> data.find(node, name).stream()))
        .map(time -> BackupLabels.withVariable(task.spec(), BackupLabels.DATA_SINCE, time))
        .orElse(task.spec());
  }

  /** Returns since when all of these volumes have had their data. */
  public static Optional<Instant> since(Stream<VolumeRecord> volumes) {
    return volumes.flatMap(record -> Stream.ofNullable(record.dataSince())).max(Instant::compareTo);
  }

  /** Returns the slots that need a volume, without the jobs among them. */
  private Stream<SlotUse> owners(VolumeRecord record) {
    return data.needing(record).stream()
        .filter(
            user ->
                data.service(user.service())
                    .filter(it -> !it.spec().runsToCompletion())
                    .isPresent());
  }

  /** Whether a service needs files in a volume, and no job that still exists has backed it up. */
  public boolean lacksBackup(VolumeRecord record) {
    LastBackup last = record.lastBackup();
    return record.state() == CopyState.FILLED
        && owners(record).findAny().isPresent()
        && (last == null || jobsFor(List.of(record.name())).isEmpty());
  }

  /** Returns the backup jobs that mount all of these volumes, by name. */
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

  /** Whether a volume of a service has been backed up, on any of the nodes that have had it. */
  public boolean hasBackup(String service) {
    return data.view().shared().localVolumes().namesByService().containsKey(service)
        && data.of(service).stream().anyMatch(record -> record.lastBackup() != null);
  }
}
