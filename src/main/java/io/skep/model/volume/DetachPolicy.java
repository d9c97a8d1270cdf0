package io.skep.model.volume;

import io.skep.model.spec.GoDuration;
import io.skep.model.spec.fault.SpecFault;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** When a volume is detached from a node that is down, by a label of the volume. */
public final class DetachPolicy {
  /** The label: {@code never}, or a duration in Go's format. */
  public static final String LABEL = "io.skep.volume.detach-after";

  /** Longer than most hosts need for a reboot. */
  private static final Duration DEFAULT = Duration.ofMinutes(2);

  private DetachPolicy() {}

  /** Returns how long to wait for the node; empty if only a command ends the wait. */
  public static Optional<Duration> of(VolumeSpec spec) {
    String text = spec.labels().get(LABEL);
    return text == null ? Optional.of(DEFAULT) : parse(text);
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
