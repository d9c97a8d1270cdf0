package io.skep.model.spec;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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

  /** Returns the policy of a spec. One that names the hosts of its data stays with them. */
  static DataPolicy of(ServiceSpec spec) {
    return labels(spec)
        .filter(label -> label.getKey().equals(LABEL))
        .findFirst()
        .flatMap(label -> parse(label.getValue()))
        .orElseGet(() -> DataHosts.of(spec).isEmpty() ? DEFAULT : new Never());
  }

  /** Returns what is wrong with the label. */
  static Optional<SpecFault> check(ServiceSpec spec) {
    return labels(spec)
        .filter(label -> !label.getKey().equals(LABEL) || parse(label.getValue()).isEmpty())
        .map(
            label ->
                label.getKey().equals(LABEL)
                    ? LABEL
                        + ": "
                        + label.getValue()
                        + " (expected: never, freely, or a duration such as 90s, 10m or 24h)"
                    : "label: " + label.getKey() + " (expected: " + LABEL + ")")
        .map(SpecFault::invalid)
        .findFirst();
  }

  /** Those of the containers count too, after the service's: a misplaced one must not cost data. */
  private static Stream<Map.Entry<String, String>> labels(ServiceSpec spec) {
    return Stream.concat(
            Stream.ofNullable(spec.labels()),
            Optional.ofNullable(spec.taskTemplate())
                .map(TaskSpec::containerSpec)
                .map(ContainerSpec::labels)
                .stream())
        .flatMap(labels -> labels.entrySet().stream())
        .filter(label -> label.getKey().startsWith("io.skep.data"))
        .filter(label -> !label.getKey().equals(DataHosts.LABEL));
  }

  private static Optional<DataPolicy> parse(String text) {
    return switch (text) {
      case "0" -> Optional.of(new After(Duration.ZERO));
      case "never" -> Optional.of(new Never());
      case "freely" -> Optional.of(new Freely());
      default -> GoDuration.parse(text).map(After::new);
    };
  }
}
