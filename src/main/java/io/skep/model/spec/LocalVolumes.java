package io.skep.model.spec;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Determines which of a task's mounts keep data on the disk of its node. */
public final class LocalVolumes {
  /** The types of file systems that store their data on other hosts. */
  private static final Pattern SHARED_FILE_SYSTEM =
      Pattern.compile(
          "nfs.*|cifs|smb.*|ceph|glusterfs|lustre|beegfs|gpfs|gfs2|ocfs2|davfs|efs"
              + "|fuse\\.(glusterfs|ceph.*|sshfs|s3fs|rclone|juicefs|mfs|seaweedfs|gcsfuse)");

  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

  /** A name template that differs for each task, so that no other task could use the volume. */
  private static final Pattern PER_TASK_NAME = Pattern.compile("\\{\\{[^}]*\\.Task\\.(ID|Name)\\b");

  /** System paths that every host has, and that hold no service data. */
  private static final Pattern SYSTEM_PATH =
      Pattern.compile(
          "/*|/+(dev|proc|sys|run|var/run|lib/modules|etc/(localtime|timezone|hosts|resolv\\.conf))"
              + "(/.*)?");

  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][\\w.-]*");

  /** The maximum length of a directory name, and therefore of a volume name. */
  public static final int MAX_NAME_LENGTH = 255;

  private LocalVolumes() {}

  /** Returns the task's writable volumes that appear to be local, named as in the spec. */
  public static List<String> writable(TaskSpec spec) {
    return sources(spec, mount -> !mount.readOnly() && isLocal(mount));
  }

  /** Returns the local volumes that the task mounts only read-only, except templated names. */
  public static List<String> readOnly(TaskSpec spec) {
    return sources(spec, LocalVolumes::isLocal).stream()
        .filter(source -> !source.contains("{{") && !writable(spec).contains(source))
        .toList();
  }

  /**
   * Returns the local volumes and writable host paths. A host path may be on shared storage, so it
   * ties a task to a host only if the service's {@link DataHosts} label names that host.
   */
  public static List<String> volumesAndWritablePaths(TaskSpec spec) {
    return sources(
        spec, mount -> isLocal(mount) || (isDataBindMount(mount) && mount.allowsWrites()));
  }

  /**
   * Returns every source whose node can be recorded for the task's slot: local volumes, host paths
   * (even read-only ones), and the placeholder for anonymous volumes.
   */
  public static List<String> allDataSources(TaskSpec spec) {
    List<String> all =
        new ArrayList<>(sources(spec, mount -> isLocal(mount) || isDataBindMount(mount)));
    all.add(AnonymousVolumes.PLACEHOLDER);
    return all;
  }

  /** Whether the text is a valid volume name, and so neither a path nor a template. */
  public static boolean isVolumeName(String name) {
    return name.length() <= MAX_NAME_LENGTH && NAME.matcher(name).matches();
  }

  public static boolean isSystemPath(String path) {
    return SYSTEM_PATH.matcher(path).matches();
  }

  private static List<String> sources(TaskSpec spec, Predicate<Mount> filter) {
    ContainerSpec container = spec.containerSpec();
    List<Mount> mounts = container == null ? null : container.mounts();
    return mounts == null
        ? List.of()
        : mounts.stream()
            .filter(filter)
            .map(mount -> Objects.requireNonNull(mount.source()))
            .distinct()
            .toList();
  }

  private static boolean isDataBindMount(Mount mount) {
    return "bind".equalsIgnoreCase(mount.type())
        && !mount.hasSocketSource()
        && !isSystemPath(Objects.requireNonNullElse(mount.source(), ""));
  }

  private static boolean isLocal(Mount mount) {
    String source = mount.source();
    VolumeOptions options = mount.volumeOptions();
    LogDriver driver = options == null ? null : options.driverConfig(); // any kind of driver
    return "volume".equalsIgnoreCase(mount.type())
        && source != null
        && !source.isEmpty()
        && !PER_TASK_NAME.matcher(source).find()
        && (driver == null || isLocal(driver.name(), driver.options()));
  }

  /** Whether a volume with this driver and these options is on its node's disk. */
  public static boolean isLocal(@Nullable String driver, @Nullable Map<String, String> options) {
    String type = options == null ? null : options.get("type");
    return (driver == null || driver.isEmpty() || driver.equals("local"))
        && (type == null || !(isSharedFileSystem(type) || IN_MEMORY.contains(type)));
  }

  public static boolean isSharedFileSystem(String type) {
    return SHARED_FILE_SYSTEM.matcher(type).matches();
  }
}
