package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.container.BindOptions;
import io.skep.model.spec.container.ClusterOptions;
import io.skep.model.spec.container.ImageOptions;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.TmpfsOptions;
import io.skep.model.spec.container.VolumeOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts a Compose service's {@code volumes}, {@code tmpfs} and {@code shm_size} to mounts. */
final class Mounts {
  private static final String SHARED_MEMORY = "/dev/shm";
  private static final long WRITABLE_BY_ALL = 01777;

  private final Project project;
  private final Set<String> usedVolumes = new HashSet<>();

  Mounts(Project project) {
    this.project = project;
  }

  List<Mount> read(Value service) {
    List<Mount> mounts = new ArrayList<>();
    service.get("volumes").items().forEach(volume -> add(mounts, mount(volume), volume));
    // Some secrets and configs become mounts too.
    SecretsAndConfigs.mountsOf(project, service).forEach(mount -> add(mounts, mount, service));
    warnOfAnonymous(service);
    if (project.appliesElseWarn(service.get("tmpfs"))) { // "docker stack deploy" ignores it
      service.get("tmpfs").items().forEach(item -> addUnlessMounted(mounts, tmpfs(item), item));
    }
    Value size = service.get("shm_size");
    if (size.bytes() > 0) {
      addUnlessMounted(
          mounts,
          tmpfs(SHARED_MEMORY, false, new TmpfsOptions(size.bytes(), WRITABLE_BY_ALL, null)),
          size);
    }
    return mounts;
  }

  /** Suppresses warnings about the keys of unmounted local volumes, which are never created. */
  void ignoreUnusedVolumes() {
    project.model().get("volumes").entries().stream()
        .filter(volume -> !usedVolumes.contains(volume.key()) && !ClusterVolumes.isCluster(volume))
        .forEach(Value::skipUnusedMapping);
  }

  /**
   * Adds a mount. It replaces an earlier one with the same target, as in Compose; in a stack file,
   * only an identical one, so that Swarm's check still refuses conflicting mounts.
   */
  private void add(List<Mount> mounts, Mount mount, Value origin) {
    if (mounts.removeIf(
        other ->
            other.equals(mount)
                || (project.format() != FileFormat.STACK
                    && Objects.equals(other.target(), mount.target())))) {
      origin.warnHarmless("replaces an earlier mount at " + mount.target());
    }
    mounts.add(mount);
  }

  private void warnOfAnonymous(Value service) {
    if (project.format() == FileFormat.STACK
        && !service.get("deploy").get("labels").mapping().containsKey(AnonymousVolumes.LABEL)) {
      service.get("volumes").items().stream()
          .filter(
              it -> it.get("type").textOr("volume").equals("volume") && it.get("source").isBlank())
          .forEach(
              it ->
                  it.warn(
                      "each task gets an empty volume, as in Swarm; give it a name, or label the service %s=keep"
                          .formatted(AnonymousVolumes.LABEL)));
    }
  }

  private static void addUnlessMounted(List<Mount> mounts, Mount mount, Value origin) {
    if (mounts.stream().anyMatch(other -> Objects.equals(other.target(), mount.target()))) {
      origin.ignore("the service has another mount at " + mount.target());
    } else {
      mounts.add(mount);
    }
  }

  private Mount mount(Value volume) {
    String type =
        Objects.requireNonNullElse(
            volume.get("type").oneOf("volume", "bind", "tmpfs", "image", "npipe", "cluster"),
            "volume");
    String source = volume.get("source").textOrNull();
    for (String other : List.of("volume", "bind", "tmpfs", "image", "cluster")) {
      if (!other.equals(type) && !volume.get(other).isBlank()) {
        volume.get(other).ignoreHarmless("the mount has the type " + type);
      }
    }
    Value options = volume.get(type);
    VolumeOptions volumeOptions = null;
    if (source != null && type.matches("volume|cluster") && !source.startsWith("group:")) {
      Value declared = project.declaration("volumes", source, volume.get("source"));
      if (type.equals("volume") && ClusterVolumes.isCluster(declared)) {
        volume
            .get("type")
            .refuse(
                "volume", "cluster, in the long syntax, as " + source + " has an x-cluster-spec");
      } else if (type.equals("volume")) {
        usedVolumes.add(source);
        volumeOptions = volumeOptions(options, declared);
      }
      source = project.fullName(declared);
    } else if (type.equals("volume") && !options.isBlank()) {
      options.ignore("the volume has no name");
    } else if (type.matches("bind|image|cluster")) {
      volume.get("source").requiredText("what to mount");
    }
    return new Mount(
        type,
        source,
        volume.get("target").requiredText("a path in the container"),
        volume.get("read_only").flag(),
        volume.get("consistency").textOrNull(),
        type.equals("bind") ? bindOptions(volume, options) : null,
        volumeOptions,
        type.equals("image") && options.isSet()
            ? new ImageOptions(options.get("subpath").textOrNull())
            : null,
        type.equals("tmpfs") && options.isSet()
            ? new TmpfsOptions(options.get("size").bytes(), options.get("mode").fileMode(), null)
            : null,
        type.equals("cluster") ? new ClusterOptions() : null);
  }

  private VolumeOptions volumeOptions(Value options, Value declared) {
    Map<String, String> labels = options.get("labels").mapping();
    labels.putAll(project.labels(declared));
    if (project.usesSkep05Rules()
        && !project.fullName(declared).equals(project.withStackPrefix(declared.key()))) {
      // Nodes normally derive this label from the name, but a custom name lacks the file's key.
      labels.put(ComposeLabels.VOLUME, declared.key());
    }
    LogDriver driver = // the type also serves for volume drivers
        new LogDriver(
            declared.get("driver").textOrNull(),
            Omitted.nullIfEmpty(declared.get("driver_opts").mapping()));
    boolean external = declared.get("external").flag();
    return new VolumeOptions(
        options.get("nocopy").flag(),
        external ? null : labels,
        options.get("subpath").textOrNull(),
        external || driver.equals(new LogDriver(null, null)) ? null : driver);
  }

  private @Nullable BindOptions bindOptions(Value volume, Value bind) {
    // Compose creates a missing source unless the key is false; Skep 0.4.0 also required a "bind"
    // section. Never create a socket's path, because a directory there would block its server.
    Value createHostPath = bind.get("create_host_path");
    boolean createsSource =
        (createHostPath.isSet() ? createHostPath.flag() : bind.isSet() || project.usesSkep05Rules())
            && project.format() == FileFormat.COMPOSE
            && !volume.get("source").text().endsWith(".sock");
    String propagation = bind.get("propagation").textOrNull();
    String recursive = bind.get("recursive").oneOf("enabled", "disabled", "writable", "readonly");
    return propagation == null && recursive == null && !createsSource
        ? null
        : new BindOptions(
            propagation,
            "disabled".equals(recursive),
            createsSource,
            "writable".equals(recursive),
            "readonly".equals(recursive));
  }

  private Mount tmpfs(Value item) {
    String[] parts = item.requiredText("a path in the container").split(":", 2);
    List<String> options = parts.length > 1 ? List.of(parts[1].split(",")) : List.of();
    long size = 0;
    long mode = 0;
    List<List<String>> extraOptions = new ArrayList<>();
    if (options.contains("exec")) {
      extraOptions.add(List.of("exec"));
    }
    for (String option : options) {
      if (option.startsWith("size=")) {
        size = item.bytes(option.substring("size=".length()));
      } else if (option.startsWith("mode=")) {
        mode = item.fileMode(option.substring("mode=".length()));
      } else if (project.usesSkep05Rules() && TmpfsOptions.isExtendedOption(option)) {
        extraOptions.add(List.of(option.split("=", 2)));
      } else if (!option.matches("|r[ow]|exec|noexec|nosuid|nodev")) {
        item.warn(PlainText.quoted(option) + ": " + KnownDifference.TMPFS_OPTION.text());
      }
    }
    return tmpfs(
        parts[0],
        options.contains("ro"),
        new TmpfsOptions(size, mode, Omitted.nullIfEmpty(extraOptions)));
  }

  private static Mount tmpfs(String target, boolean readOnly, TmpfsOptions options) {
    return new Mount("tmpfs", null, target, readOnly, null, null, null, null, options, null);
  }
}
