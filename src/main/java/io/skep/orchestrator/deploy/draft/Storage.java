package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.BindOptions;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.ExclusiveResources;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A volume or a host path that a service mounts, and whose existence a node can check. (The type
 * {@link LogDriver} also describes volume drivers.)
 *
 * @param autoCreated whether a node creates it if it is missing
 * @param local whether it may be on the disk of a single node, and hold a service's data
 */
record Storage(String source, String target, boolean writable, boolean autoCreated, boolean local) {
  /** Returns the spec's storage, except sockets (Skep provides them) and unexpanded templates. */
  static List<Storage> of(ServiceSpec spec) {
    return ExclusiveResources.mounts(spec.taskTemplate())
        .filter(mount -> !mount.hasSocketSource())
        .flatMap(Storage::of)
        .filter(each -> !each.source().isEmpty() && !each.source().contains("{{"))
        .toList();
  }

  private static Stream<Storage> of(Mount mount) {
    String source = Objects.requireNonNullElse(mount.source(), "");
    String target = String.valueOf(mount.target());
    if ("bind".equals(mount.type())) {
      BindOptions bind = mount.bindOptions();
      return path(source, target, !mount.readOnly(), bind != null && bind.createMountpoint());
    }
    if (!"volume".equals(mount.type())) {
      return Stream.empty();
    }
    Optional<VolumeOptions> options = Optional.ofNullable(mount.volumeOptions());
    Optional<LogDriver> driver = options.map(VolumeOptions::driverConfig); // also for volumes
    Map<String, String> settings = driver.map(LogDriver::options).orElse(Map.of());
    boolean isLocal = LocalVolumes.isLocal(driver.map(LogDriver::name).orElse(null), settings);
    // A stack's own volumes have its namespace label; only those declared external lack it.
    boolean isOwn =
        options.map(VolumeOptions::labels).orElse(Map.of()).containsKey(StackSpec.NAMESPACE);
    return Stream.concat(
        Stream.of(new Storage(source, target, !mount.readOnly(), isOwn, isLocal)),
        isLocal && settings.getOrDefault("o", "").contains("bind")
            ? path(settings.getOrDefault("device", ""), target, !mount.readOnly(), false)
            : Stream.empty());
  }

  private static Stream<Storage> path(
      String path, String target, boolean writable, boolean autoCreated) {
    String trimmed = path.replaceFirst("(?<=.)/+$", "");
    return path.startsWith("/")
        ? Stream.of(
            new Storage(
                trimmed, target, writable, autoCreated, !LocalVolumes.isSystemPath(trimmed)))
        : Stream.empty();
  }

  /** Returns the storage that a deployment's step starts mounting, or starts writing to. */
  static List<Storage> addedBy(ServiceStep step) {
    ServiceStep.Version from = step.from();
    ServiceStep.Version to = step.to();
    List<Storage> old = from == null ? List.of() : of(from.spec());
    return (to == null ? List.<Storage>of() : of(to.spec()))
        .stream()
            .filter(
                each ->
                    old.stream()
                        .noneMatch(
                            previous ->
                                previous.source.equals(each.source)
                                    && (previous.writable || !each.writable)))
            .toList();
  }

  boolean isPath() {
    return source.startsWith("/");
  }

  String describe() {
    return isPath() ? source : "the volume " + source;
  }
}
