package io.skep.model.spec;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** When a slot may leave the node that has its local volumes, by a label of its service. */
public sealed interface DataPolicy {
  /** The label: {@code never}, {@code freely}, or a duration in Go's format. */
  String LABEL = "io.skep.data.move";

  /** The label of a service or container that is meant to share its volumes with any program. */
  String SHARE_LABEL = "io.skep.data.share";

  /** The policy without the label, in a swarm that has not set another default. */
  DataPolicy DEFAULT = new After(Duration.ofMinutes(5));

  /** It waits for the node, even if that is drained or removed. */
  record Never() implements DataPolicy {}

  /** It is placed like a slot without volumes. */
  record Freely() implements DataPolicy {}

  /** It waits so long for a node that may take it later. */
  record After(Duration patience) implements DataPolicy {}

  /** Returns the policy of a spec in a swarm without a default of its own. */
  static DataPolicy of(ServiceSpec spec) {
    return of(spec, DEFAULT);
  }

  /**
   * Returns the policy of a spec. Without the label, a service stays with its data if it names
   * their hosts, or comes from a Compose file, as a container of Compose never leaves its volume.
   */
  static DataPolicy of(ServiceSpec spec, DataPolicy ofSwarm) {
    return declared(spec).orElse(ComposeService.isOfComposeFile(spec) ? new Never() : ofSwarm);
  }

  /** Returns the policy that the labels of a spec give it; empty if a default applies. */
  static Optional<DataPolicy> declared(ServiceSpec spec) {
    return ofLabel(spec)
        .or(() -> Optional.<DataPolicy>of(new Never()).filter(_ -> !DataHosts.of(spec).isEmpty()));
  }

  /**
   * Whether an operator has chosen {@code never}, for the service or for the swarm. Such a slot
   * also never has two tasks on its volume; one that waits for another reason, as after a
   * migration, may.
   */
  static boolean isChosenNever(ServiceSpec spec, DataPolicy ofSwarm) {
    return ofLabel(spec).orElse(ofSwarm) instanceof Never;
  }

  private static Optional<DataPolicy> ofLabel(ServiceSpec spec) {
    return labels(spec)
        .filter(label -> label.getKey().equals(LABEL))
        .findFirst()
        .flatMap(label -> parse(label.getValue()));
  }

  /** Whether any program may write to the volumes of a service beside its tasks. */
  static boolean shares(ServiceSpec spec) {
    return spec.label(SHARE_LABEL).filter("true"::equals).isPresent() || of(spec) instanceof Freely;
  }

  /** Returns the default that the labels of a swarm set. It is never {@link Freely}. */
  static DataPolicy ofSwarm(@Nullable Map<String, String> labels) {
    return Optional.ofNullable(labels)
        .map(all -> all.get(LABEL))
        .flatMap(DataPolicy::parse)
        .filter(policy -> !(policy instanceof Freely))
        .orElse(DEFAULT);
  }

  /** Returns what is wrong with a value as the default of a swarm. */
  static Optional<String> checkDefault(String value) {
    return parse(value).filter(policy -> !(policy instanceof Freely)).isPresent()
        ? Optional.empty()
        : Optional.of(
            "%s: %s (expected: never, or a duration such as 90s, 10m or 24h)"
                .formatted(LABEL, SpecFaults.quoted(value)));
  }

  /** Returns the policy as a value of the label. */
  static String text(DataPolicy policy) {
    return switch (policy) {
      case Never _ -> "never";
      case Freely _ -> "freely";
      case After(Duration wait) ->
          wait.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    };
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
                    : label.getKey().equals(SHARE_LABEL)
                        ? label.getKey() + ": " + label.getValue() + " (expected: true or false)"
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
        .filter(label -> !label.getKey().equals(DataHosts.LABEL))
        .filter(
            label ->
                !(label.getKey().equals(SHARE_LABEL) && label.getValue().matches("true|false")));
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
