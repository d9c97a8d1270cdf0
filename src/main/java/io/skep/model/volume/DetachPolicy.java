package io.skep.model.volume;

import io.skep.model.spec.GoDuration;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.node.CsiInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * When a volume is detached from a node that is down. Nothing in CSI tells a driver that cuts the
 * node off from one that only answers so, and a node that is down may still write. So a volume for
 * one writer is detached only if a label vouches for its driver.
 */
public final class DetachPolicy {
  /** The label of a volume: {@code never}, or a duration in Go's format. */
  public static final String LABEL = "io.skep.volume.detach-after";

  /** The label of a node: the drivers that can cut it off from their volumes, with commas. */
  public static final String TRUSTED = "io.skep.volume.trusted-drivers";

  /** Longer than most hosts need for a reboot. */
  private static final Duration DEFAULT = Duration.ofMinutes(2);

  private DetachPolicy() {}

  /**
   * Returns how long to wait for the node; empty if only a command ends the wait.
   *
   * @param node its labels; none if it was removed
   * @param trustsAll whether every driver counts as trusted, as in release 0.3.0
   */
  public static Optional<Duration> of(
      VolumeSpec spec, Map<String, String> node, boolean trustsAll) {
    String text = spec.labels().get(LABEL);
    if (text != null) {
      return parse(text);
    }
    boolean harmless = !spec.mode().needsFencing() || spec.mode().onlyReads();
    boolean trusted =
        Arrays.stream(node.getOrDefault(TRUSTED, "").split(","))
            .anyMatch(name -> CsiInfo.sameDriver(name.strip(), spec.driver()));
    return harmless || trusted || trustsAll ? Optional.of(DEFAULT) : Optional.empty();
  }

  /** Whether the volume's own label rules out that it is detached without a command. */
  public static boolean isNever(VolumeSpec spec) {
    return "never".equals(spec.labels().get(LABEL));
  }

  static Optional<SpecFault> check(Map<String, String> labels) {
    String text = labels.get(LABEL);
    if (text != null && !text.equals("never") && parse(text).isEmpty()) {
      return VolumeSpecs.expected(LABEL, text, "never, or a duration such as 90s or 10m");
    }
    return labels.keySet().stream()
        .filter(key -> key.startsWith("io.skep.volume") && !key.equals(LABEL))
        .findFirst()
        .flatMap(key -> VolumeSpecs.expected("label", key, LABEL));
  }

  private static Optional<Duration> parse(String text) {
    return text.equals("0") ? Optional.of(Duration.ZERO) : GoDuration.parse(text);
  }
}
