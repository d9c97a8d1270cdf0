package io.skep.access;

import io.skep.model.Immutable;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.AppArmorOptions;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.container.SeccompOptions;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects specs that reach outside their container, and so give control of the host. Skep's labels
 * can request host devices ({@link DeviceLabel}) and {@code docker run} options.
 *
 * <p>The test resource {@code privileged-fields.txt} classifies every spec field. The build fails
 * if a field is missing there, or if this class disagrees with it.
 */
final class HostAccess {
  private static final Set<String> CONFINED_MOUNTS =
      Set.of("volume", "tmpfs", "image", ClusterMount.TYPE);

  /** The options of log drivers that name files, such as {@code syslog-tls-key}. */
  private static final Pattern FILE_OPTION = Pattern.compile(".*-(tls-(ca-cert|cert|key)|capath)");

  /** A path, or the address of a Unix socket. */
  private static final Pattern HOST_PATH = Pattern.compile("(?is)\\s*(/|unix\\w*:|file:).*");

  /** The options of log drivers that name the destination of the output. */
  private static final Pattern TARGET_OPTION =
      Pattern.compile(".*(address|url|endpoint|path|file|dir)");

  private HostAccess() {}

  /** Whether defining a task with this spec gives access to its host. */
  static boolean isGrantedBy(TaskSpec task, List<NetworkSpec> networks) {
    return isGrantedInContainer(task, networks) || usesHostFiles(task.logDriver());
  }

  /** Whether entering the task's container, as with exec, gives access to its host. */
  static boolean isGrantedInContainer(TaskSpec task, List<NetworkSpec> networks) {
    return task.pluginSpec() != null
        || task.networkAttachmentSpec() != null
        || DeviceLabel.isRequested(task)
        || ContainerOption.of(task).entrySet().stream()
            .anyMatch(option -> option.getKey().breaksIsolation(option.getValue()))
        || (task.containerSpec() != null && isGrantedBy(task.containerSpec()))
        || networks.stream().anyMatch(network -> "host".equals(network.driver()));
  }

  /** Whether the network affects host interfaces or ports, as all but plain overlays do. */
  static boolean isGrantedBy(NetworkSpec network) {
    return !network.usesOverlayDriver() || network.ingress() || network.predefined();
  }

  /**
   * Whether the volume has driver options or mount flags, which the driver applies as root and
   * which can name any share it reaches, or is a block volume, which is a host device.
   */
  static boolean isGrantedBy(VolumeSpec volume) {
    AccessMode.MountVolume mount = volume.mode().mountVolume();
    return !volume.driverOpts().isEmpty() || mount == null || !mount.mountFlags().isEmpty();
  }

  private static boolean isGrantedBy(ContainerSpec container) {
    return (container.mounts() != null
            && container.mounts().stream().anyMatch(HostAccess::exposesHost))
        || hasAny(container.capabilityAdd())
        || container.oomScoreAdj() < 0
        || (container.privileges() != null && weakensIsolation(container.privileges()));
  }

  /** Whether the mount can expose the host. Driver options can name any directory or device. */
  private static boolean exposesHost(Mount mount) {
    VolumeOptions volume = mount.volumeOptions();
    return !CONFINED_MOUNTS.contains(Objects.requireNonNullElse(mount.type(), "bind"))
        || (volume != null && !options(volume.driverConfig()).isEmpty());
  }

  private static boolean weakensIsolation(Privileges privileges) {
    SeccompOptions seccomp = privileges.seccomp();
    AppArmorOptions appArmor = privileges.appArmor();
    return privileges.selinuxContext() != null
        || privileges.credentialSpec() != null
        || (seccomp != null && !(isDefault(seccomp.mode()) && isEmpty(seccomp.profile())))
        || (appArmor != null && !isDefault(appArmor.mode()));
  }

  /**
   * Whether a log option names a host file or socket. The engine runs log drivers as root, so they
   * can write the container's output to any socket and authenticate with any key file.
   */
  private static boolean usesHostFiles(@Nullable LogDriver driver) {
    return options(driver).entrySet().stream()
        .anyMatch(
            option ->
                FILE_OPTION.matcher(option.getKey()).matches()
                    || (TARGET_OPTION.matcher(option.getKey()).matches()
                        && HOST_PATH.matcher(option.getValue()).matches()));
  }

  // The type LogDriver also describes volume drivers.
  private static Map<String, String> options(@Nullable LogDriver driver) {
    return Immutable.sortedOrEmpty(driver == null ? null : driver.options());
  }

  private static boolean isDefault(@Nullable String mode) {
    return isEmpty(mode) || "default".equals(mode);
  }

  private static boolean isEmpty(@Nullable String text) {
    return text == null || text.isEmpty();
  }

  private static boolean hasAny(@Nullable Collection<String> values) {
    return values != null && !values.isEmpty();
  }
}
