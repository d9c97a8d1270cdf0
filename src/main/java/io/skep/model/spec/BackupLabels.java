package io.skep.model.spec;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The labels of a job that backs up local volumes. Skep does not inspect the backup: it runs the
 * job on the node that has the data, and trusts an exit code of 0. A slot is a service's replica.
 */
public final class BackupLabels {
  /** If {@code true}, a completed run counts as a backup of the job's read-only volumes. */
  public static final String BACKUP = "io.skep.backup";

  /** The space-separated command that restores those volumes from the backup. */
  public static final String RESTORE = "io.skep.backup.restore";

  /** On a restore's one-off task: the slot whose volumes it restores, such as {@code db.1}. */
  public static final String RESTORES = "io.skep.run.restores";

  /** The environment variable with the time when the data began; the same for all their backups. */
  public static final String DATA_SINCE = "SKEP_DATA_SINCE";

  /** A restore's environment variable that is {@code true} if the slot still has its data. */
  public static final String DATA_PRESENT = "SKEP_DATA_PRESENT";

  private static final String RESTORED_INFIX = ".restored-";

  private BackupLabels() {}

  public static boolean isBackup(ServiceSpec spec) {
    return spec.runsToCompletion() && spec.label(BACKUP).filter("true"::equals).isPresent();
  }

  /** Returns the local volumes that a task mounts read-only and without a subpath. */
  public static List<String> volumes(TaskSpec task) {
    List<String> readOnly = LocalVolumes.readOnly(task);
    return mounts(task).stream()
        .filter(mount -> readOnly.contains(mount.source()))
        .filter(mount -> subpath(mount).isEmpty())
        .map(mount -> String.valueOf(mount.source()))
        .distinct()
        .toList();
  }

  private static String subpath(Mount mount) {
    return Optional.ofNullable(mount.volumeOptions()).map(VolumeOptions::subpath).orElse("");
  }

  private static List<Mount> mounts(TaskSpec task) {
    return Optional.ofNullable(task.containerSpec()).map(ContainerSpec::mounts).orElse(List.of());
  }

  /** Returns the arguments of a job's restore command; empty if it has no such label. */
  public static List<String> restoreCommand(ServiceSpec job) {
    return job.label(RESTORE).stream()
        .flatMap(command -> Stream.of(command.split("\\s+")))
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /** Returns the name of the volume that a restore task fills, to replace {@code volume} later. */
  public static String restoredName(String volume, String task) {
    return volume + RESTORED_INFIX + task;
  }

  /** Whether {@code copy} is a {@link #restoredName} of the volume. */
  public static boolean isRestored(String copy, String volume) {
    return copy.startsWith(volume + RESTORED_INFIX);
  }

  /**
   * Turns a backup task into a restore task: replaces the given volumes with new, writable ones,
   * and drops the other backed-up volumes. No service knows the new names, so none can start on a
   * half-restored volume.
   */
  public static TaskSpec toRestoreTask(TaskSpec job, List<String> volumes) {
    List<String> readOnly = LocalVolumes.readOnly(job);
    List<Mount> mounts = new ArrayList<>();
    for (Mount mount : mounts(job)) {
      String source = String.valueOf(mount.source());
      if (volumes.contains(source) && subpath(mount).isEmpty()) {
        mounts.add(
            new Mount(
                mount.type(),
                restoredName(source, "{{.Task.ID}}"),
                mount.target(),
                false,
                null,
                null,
                new VolumeOptions(true, null, null, null),
                null,
                null,
                null));
      } else if (!readOnly.contains(source)) {
        mounts.add(mount);
      }
    }
    return job.withContainer(container -> container.withMounts(mounts));
  }

  public static TaskSpec withVariable(TaskSpec task, String name, Object value) {
    return task.withContainer(
        container ->
            container.withHostnameEnvMounts(
                container.hostname(),
                Stream.concat(
                        Objects.requireNonNullElse(container.env(), List.<String>of()).stream()
                            .filter(it -> !it.startsWith(name + "=")),
                        Stream.of(name + "=" + value))
                    .toList(),
                container.mounts()));
  }

  /** Returns a warning if the service has backup labels that have no effect. */
  public static Optional<String> warning(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    boolean hasLabel = spec.label(BACKUP).isPresent() || spec.label(RESTORE).isPresent();
    return hasLabel && !(isBackup(spec) && task != null && !volumes(task).isEmpty())
        ? Optional.of(
            "label %s has no effect (expected: true, on a job that mounts a named volume with :ro)"
                .formatted(BACKUP))
        : Optional.empty();
  }
}
