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

/** Tells which volumes keep a task's data on the disk of its node. */
public final class LocalVolumes {
  /** File systems whose data are on other hosts. */
  private static final Pattern ELSEWHERE =
      Pattern.compile(
          "nfs.*|cifs|smb.*|ceph|glusterfs|lustre|beegfs|gpfs|gfs2|ocfs2|davfs|efs"
              + "|fuse\\.(glusterfs|ceph.*|sshfs|s3fs|rclone|juicefs|mfs|seaweedfs|gcsfuse)");

  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

  /** A name that differs for each task, so that no other task could use the volume. */
  private static final Pattern OF_ONE_TASK = Pattern.compile("\\{\\{[^}]*\\.Task\\.(ID|Name)\\b");

  /** Paths that each host has, and that hold no data of a service. */
  private static final Pattern OF_EACH_HOST =
      Pattern.compile(
          "/*|/+(dev|proc|sys|run|var/run|lib/modules|etc/(localtime|timezone|hosts|resolv\\.conf))"
              + "(/.*)?");

  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][\\w.-]*");

  /** The longest name of a directory, which is also that of a volume. */
  public static final int MAX_NAME_LENGTH = 255;

  private LocalVolumes() {}

  /**
   * Returns the names, as written, of the volumes that the task may write to and that seem local.
   */
  public static List<String> of(TaskSpec spec) {
    return sources(spec, mount -> !mount.readOnly() && isLocal(mount));
  }

  /** Returns the names of the local volumes that the task only reads, without templates. */
  public static List<String> onlyRead(TaskSpec spec) {
    return sources(spec, LocalVolumes::isLocal).stream()
        .filter(source -> !source.contains("{{") && !of(spec).contains(source))
        .toList();
  }

  /**
   * Returns all that {@link DataHosts} ties to a host: also the volumes that the task only reads,
   * and the paths that it may write to. A path alone does not, as it may be on a shared file
   * system.
   */
  public static List<String> andPaths(TaskSpec spec) {
    return sources(spec, mount -> isLocal(mount) || (isOwnPath(mount) && mount.allowsWrites()));
  }

  /** Returns all that can have a home: also the paths that it reads, and its anonymous volumes. */
  public static List<String> withHomes(TaskSpec spec) {
    List<String> all = new ArrayList<>(sources(spec, mount -> isLocal(mount) || isOwnPath(mount)));
    all.add(AnonymousVolumes.SOURCE);
    return all;
  }

  /** Whether a text can be the name of a local volume, and so is no path and no template. */
  public static boolean isName(String name) {
    return name.length() <= MAX_NAME_LENGTH && NAME.matcher(name).matches();
  }

  /** Whether each host has this path, and keeps no data of a service there. */
  public static boolean isOfEachHost(String path) {
    return OF_EACH_HOST.matcher(path).matches();
  }

  private static List<String> sources(TaskSpec spec, Predicate<Mount> counts) {
    ContainerSpec container = spec.containerSpec();
    List<Mount> mounts = container == null ? null : container.mounts();
    return mounts == null
        ? List.of()
        : mounts.stream()
            .filter(counts)
            .map(mount -> Objects.requireNonNull(mount.source()))
            .distinct()
            .toList();
  }

  private static boolean isOwnPath(Mount mount) {
    return "bind".equalsIgnoreCase(mount.type())
        && !mount.namesSocket()
        && !isOfEachHost(Objects.requireNonNullElse(mount.source(), ""));
  }

  private static boolean isLocal(Mount mount) {
    String source = mount.source();
    VolumeOptions options = mount.volumeOptions();
    LogDriver driver = options == null ? null : options.driverConfig();
    return "volume".equalsIgnoreCase(mount.type())
        && source != null
        && !source.isEmpty()
        && !OF_ONE_TASK.matcher(source).find()
        && (driver == null || isLocal(driver.name(), driver.options()));
  }

  /** Whether a volume with this driver and these options is on the disk of its node. */
  public static boolean isLocal(@Nullable String driver, @Nullable Map<String, String> options) {
    String type = options == null ? null : options.get("type");
    return (driver == null || driver.isEmpty() || driver.equals("local"))
        && (type == null || !(isShared(type) || IN_MEMORY.contains(type)));
  }

  /** Whether a file system of this type keeps its data on other hosts. */
  public static boolean isShared(String type) {
    return ELSEWHERE.matcher(type).matches();
  }
}
