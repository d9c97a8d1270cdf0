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
 * The labels of a job that backs up local volumes. Skep does not look into the backup: it runs the
 * job where the data are, and takes an exit code of 0 for the job's word.
 */
public final class BackupLabels {
  /** {@code true}: a completed run is a backup of the volumes that the job mounts read-only. */
  public static final String BACKUP = "io.skep.backup";

  /** The command that fills those volumes from the backup, with spaces between its words. */
  public static final String RESTORE = "io.skep.backup.restore";

  /** On the one-off task of a restore: the slot whose volumes it fills, such as {@code db.1}. */
  public static final String RESTORES = "io.skep.run.restores";

  /** The variable with the time since which the data exist; it is the same in all their backups. */
  public static final String DATA_SINCE = "SKEP_DATA_SINCE";

  /** The variable of a restore that is {@code true} if the slot still has its data. */
  public static final String DATA_PRESENT = "SKEP_DATA_PRESENT";

  private static final String RESTORED = ".restored-";

  private BackupLabels() {}

  /** Whether a service is a backup job. */
  public static boolean isBackup(ServiceSpec spec) {
    return spec.runsToCompletion() && spec.label(BACKUP).filter("true"::equals).isPresent();
  }

  /** Returns the local volumes that a task mounts as a whole and read-only. */
  public static List<String> volumes(TaskSpec task) {
    List<String> onlyRead = LocalVolumes.onlyRead(task);
    return mounts(task).stream()
        .filter(mount -> onlyRead.contains(mount.source()))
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

  /** Returns the words of a job's restore command; none if it has no such label. */
  public static List<String> restoreCommand(ServiceSpec job) {
    return job.label(RESTORE).stream()
        .flatMap(command -> Stream.of(command.split("\\s+")))
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /** Returns the name of the volume that a task fills for another, which it later replaces. */
  public static String restoredName(String volume, String task) {
    return volume + RESTORED + task;
  }

  /** Whether a volume has a name from {@link #restoredName}. */
  public static boolean isRestored(String copy, String volume) {
    return copy.startsWith(volume + RESTORED);
  }

  /**
   * Returns a job's task with new, writable volumes in place of these, and without the others that
   * it backs up. No service knows the new names, so none can start on a half-filled volume.
   */
  public static TaskSpec restoring(TaskSpec job, List<String> volumes) {
    List<String> all = LocalVolumes.onlyRead(job);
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
      } else if (!all.contains(source)) {
        mounts.add(mount);
      }
    }
    return job.withContainer(container -> container.withMounts(mounts));
  }

  /** Returns a task with one more variable. */
  public static TaskSpec withVariable(TaskSpec task, String name, Object value) {
    return task.withContainer(
        own ->
            own.expanded(
                own.hostname(),
                Stream.concat(
                        Objects.requireNonNullElse(own.env(), List.<String>of()).stream()
                            .filter(it -> !it.startsWith(name + "=")),
                        Stream.of(name + "=" + value))
                    .toList(),
                own.mounts()));
  }

  /** Returns why the labels of a service have no effect. */
  public static Optional<String> warning(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    boolean isAsked = spec.label(BACKUP).isPresent() || spec.label(RESTORE).isPresent();
    return isAsked && !(isBackup(spec) && task != null && !volumes(task).isEmpty())
        ? Optional.of(
            "label %s has no effect (expected: true, on a job that mounts a named volume with :ro)"
                .formatted(BACKUP))
        : Optional.empty();
  }
}
