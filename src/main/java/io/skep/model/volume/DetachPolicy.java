package io.skep.model.volume;

import io.skep.model.spec.GoDuration;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.node.CsiInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a cluster volume is detached from a node that is down.
 *
 * <p>Such a node may still be writing, and CSI does not reveal whether a driver really cuts off
 * (fences) the node or only reports success. So a single-writer volume is detached automatically
 * only if a label on the volume or the node allows it.
 */
public final class DetachPolicy {
  /** The volume label for the delay: {@code never}, or a duration in Go's format. */
  public static final String LABEL = "io.skep.volume.detach-after";

  /** The node label that lists, with commas, the drivers that are trusted to fence the node. */
  public static final String TRUSTED_DRIVERS_LABEL = "io.skep.volume.trusted-drivers";

  /** Chosen to be longer than most hosts need for a reboot. */
  private static final Duration DEFAULT_DELAY = Duration.ofMinutes(2);

  private DetachPolicy() {}

  /**
   * Returns how long to wait before detaching; empty if only an operator's command may detach.
   *
   * @param nodeLabels the node's labels; empty if the node was removed
   * @param trustsAll whether every driver counts as trusted, as in release 0.3.0
   */
  public static Optional<Duration> detachDelay(
      VolumeSpec spec, Map<String, String> nodeLabels, boolean trustsAll) {
    String text = spec.labels().get(LABEL);
    if (text != null) {
      return parse(text);
    }
    boolean safeWithoutFencing = !spec.mode().needsFencing() || spec.mode().forbidsWrites();
    boolean trusted =
        Arrays.stream(nodeLabels.getOrDefault(TRUSTED_DRIVERS_LABEL, "").split(","))
            .anyMatch(name -> CsiInfo.sameDriver(name.strip(), spec.driver()));
    return safeWithoutFencing || trusted || trustsAll
        ? Optional.of(DEFAULT_DELAY)
        : Optional.empty();
  }

  public static boolean hasNeverLabel(VolumeSpec spec) {
    return "never".equals(spec.labels().get(LABEL));
  }

  static Optional<SpecFault> check(Map<String, String> labels) {
    String text = labels.get(LABEL);
    if (text != null && !text.equals("never") && parse(text).isEmpty()) {
      return VolumeSpecs.unexpectedValue(LABEL, text, "never, or a duration such as 90s or 10m");
    }
    return labels.keySet().stream()
        .filter(key -> key.startsWith("io.skep.volume") && !key.equals(LABEL))
        .findFirst()
        .flatMap(key -> VolumeSpecs.unexpectedValue("label", key, LABEL));
  }

  private static Optional<Duration> parse(String text) {
    return text.equals("0") ? Optional.of(Duration.ZERO) : GoDuration.parse(text);
  }
}
