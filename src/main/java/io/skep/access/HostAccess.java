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
 * Tells which specs reach beyond their container, so that whoever controls one controls a host.
 *
 * <p>{@code privileged-fields.txt} among the tests' resources has a verdict for every field of a
 * spec. The build fails for a field without one, and for one that is judged otherwise here.
 */
final class HostAccess {
  private static final Set<String> CONFINED_MOUNTS =
      Set.of("volume", "tmpfs", "image", ClusterMount.TYPE);

  /** The options of log drivers that name files, such as {@code syslog-tls-key}. */
  private static final Pattern FILE_OPTION = Pattern.compile(".*-(tls-(ca-cert|cert|key)|capath)");

  /** A path, or the address of a Unix socket. */
  private static final Pattern PLACE_ON_HOST = Pattern.compile("(?is)\\s*(/|unix\\w*:|file:).*");

  /** The options of log drivers that say where the output goes. */
  private static final Pattern TARGET_OPTION =
      Pattern.compile(".*(address|url|endpoint|path|file|dir)");

  private HostAccess() {}

  /** Whether those who define such a task get at its host. */
  static boolean isGivenBy(TaskSpec task, List<NetworkSpec> networks) {
    return isGivenInside(task, networks) || usesFilesOfHost(task.logDriver());
  }

  /** Whether those who enter the container of such a task get at its host. */
  static boolean isGivenInside(TaskSpec task, List<NetworkSpec> networks) {
    return task.pluginSpec() != null
        || task.networkAttachmentSpec() != null
        || DeviceLabel.isAsked(task)
        || ContainerOption.of(task).entrySet().stream()
            .anyMatch(option -> option.getKey().reachesOut(option.getValue()))
        || (task.containerSpec() != null && isGivenBy(task.containerSpec()))
        || networks.stream().anyMatch(network -> "host".equals(network.driver()));
  }

  /** All networks but plain overlays concern the interfaces or ports of hosts. */
  static boolean isGivenBy(NetworkSpec network) {
    return !network.spans() || network.ingress() || network.predefined();
  }

  /**
   * The driver acts on options and flags as root, and they can name any share that it reaches. A
   * block volume is a device of the host.
   */
  static boolean isGivenBy(VolumeSpec volume) {
    AccessMode.MountVolume mount = volume.mode().mountVolume();
    return !volume.driverOpts().isEmpty() || mount == null || !mount.mountFlags().isEmpty();
  }

  private static boolean isGivenBy(ContainerSpec container) {
    return (container.mounts() != null
            && container.mounts().stream().anyMatch(HostAccess::isOfHost))
        || hasAny(container.capabilityAdd())
        || container.oomScoreAdj() < 0
        || (container.privileges() != null && loosens(container.privileges()));
  }

  /** The options of a volume's driver can name any directory or device of the host. */
  private static boolean isOfHost(Mount mount) {
    VolumeOptions volume = mount.volumeOptions();
    return !CONFINED_MOUNTS.contains(Objects.requireNonNullElse(mount.type(), "bind"))
        || (volume != null && !options(volume.driverConfig()).isEmpty());
  }

  private static boolean loosens(Privileges privileges) {
    SeccompOptions seccomp = privileges.seccomp();
    AppArmorOptions appArmor = privileges.appArmor();
    return privileges.selinuxContext() != null
        || privileges.credentialSpec() != null
        || (seccomp != null && !(isDefault(seccomp.mode()) && isEmpty(seccomp.profile())))
        || (appArmor != null && !isDefault(appArmor.mode()));
  }

  /**
   * The engine runs a log driver as root on the host: it writes the container's output to any
   * socket there, and signs in with any key.
   */
  private static boolean usesFilesOfHost(@Nullable LogDriver driver) {
    return options(driver).entrySet().stream()
        .anyMatch(
            option ->
                FILE_OPTION.matcher(option.getKey()).matches()
                    || (TARGET_OPTION.matcher(option.getKey()).matches()
                        && PLACE_ON_HOST.matcher(option.getValue()).matches()));
  }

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
