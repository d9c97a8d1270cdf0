package io.skep.model.spec;

import io.skep.model.spec.validation.SpecFault;
import java.time.Duration;
import java.util.Optional;

/** When a slot may leave the node that has its local volumes, by a label of its service. */
public sealed interface DataPolicy {
  /** The label: {@code never}, {@code freely}, or a duration in Go's format. */
  String LABEL = "io.skep.data.move";

  /** The policy without the label. */
  DataPolicy DEFAULT = new After(Duration.ofMinutes(5));

  /** It waits for the node, even if that is drained or removed. */
  record Never() implements DataPolicy {}

  /** It is placed like a slot without volumes. */
  record Freely() implements DataPolicy {}

  /** It waits so long for a node that may take it later. */
  record After(Duration patience) implements DataPolicy {}

  /** Returns the policy of a spec. */
  static DataPolicy of(ServiceSpec spec) {
    return spec.label(LABEL).flatMap(DataPolicy::parse).orElse(DEFAULT);
  }

  /** Returns what is wrong with the label. */
  static Optional<SpecFault> check(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(text -> parse(text).isEmpty())
        .map(
            text ->
                SpecFault.invalid(
                    LABEL + ": " + text + " (expected: never, freely, or a duration such as 10m)"));
  }

  private static Optional<DataPolicy> parse(String text) {
    return switch (text) {
      case "never" -> Optional.of(new Never());
      case "freely" -> Optional.of(new Freely());
      default -> GoDuration.parse(text).filter(time -> !time.isNegative()).map(After::new);
    };
  }
}
