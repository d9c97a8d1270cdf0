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

/**
 * When a slot (a replica of a service) may be rescheduled away from the node that has its local
 * volumes, and so start without its data. Set by a service label.
 */
public sealed interface DataPolicy {
  /** The label: {@code never}, {@code freely}, or a duration in Go's format. */
  String LABEL = "io.skep.data.move";

  /** The label that lets a service or container share its volumes with any other writer. */
  String SHARE_LABEL = "io.skep.data.share";

  /** The policy without a label, unless the swarm sets another default. */
  DataPolicy DEFAULT = new After(Duration.ofMinutes(5));

  /** The slot waits for its node forever, even if the node is drained or removed. */
  record Never() implements DataPolicy {}

  /** The slot is scheduled like one without volumes. */
  record MoveFreely() implements DataPolicy {}

  /** The slot waits up to the timeout for its node to become able to run it again. */
  record After(Duration timeout) implements DataPolicy {}

  /** Returns the spec's policy, assuming that the swarm sets no default of its own. */
  static DataPolicy of(ServiceSpec spec) {
    return of(spec, DEFAULT);
  }

  /**
   * Returns the spec's policy. Without the label, the policy is {@link Never} if the service names
   * the hosts of its data ({@link DataHosts#LABEL}), or is from a Compose file, whose containers
   * stay with their volumes.
   */
  static DataPolicy of(ServiceSpec spec, DataPolicy swarmDefault) {
    return declared(spec).orElse(ComposeService.isOfComposeFile(spec) ? new Never() : swarmDefault);
  }

  /** Returns the policy that the spec's labels imply; empty if a default applies. */
  static Optional<DataPolicy> declared(ServiceSpec spec) {
    return ofLabel(spec)
        .or(() -> Optional.<DataPolicy>of(new Never()).filter(_ -> !DataHosts.of(spec).isEmpty()));
  }

  /**
   * Whether an operator explicitly chose {@code never}, for the service or the swarm. Only then is
   * a slot also barred from having two tasks on its volume; an implied {@code never} allows that.
   */
  static boolean isExplicitlyNever(ServiceSpec spec, DataPolicy swarmDefault) {
    return ofLabel(spec).orElse(swarmDefault) instanceof Never;
  }

  private static Optional<DataPolicy> ofLabel(ServiceSpec spec) {
    return labels(spec)
        .filter(label -> label.getKey().equals(LABEL))
        .findFirst()
        .flatMap(label -> parse(label.getValue()));
  }

  /** Whether other programs may write to the service's volumes while its tasks run. */
  static boolean allowsSharing(ServiceSpec spec) {
    return spec.label(SHARE_LABEL).filter("true"::equals).isPresent()
        || of(spec) instanceof MoveFreely;
  }

  /** Returns the default that the swarm's labels set, which cannot be {@link MoveFreely}. */
  static DataPolicy ofSwarm(@Nullable Map<String, String> labels) {
    return Optional.ofNullable(labels)
        .map(all -> all.get(LABEL))
        .flatMap(DataPolicy::parse)
        .filter(policy -> !(policy instanceof MoveFreely))
        .orElse(DEFAULT);
  }

  static Optional<String> validateDefault(String value) {
    return parse(value).filter(policy -> !(policy instanceof MoveFreely)).isPresent()
        ? Optional.empty()
        : Optional.of(
            "%s: %s (expected: never, or a duration such as 90s, 10m or 24h)"
                .formatted(LABEL, SpecFaults.quoted(value)));
  }

  static String labelValue(DataPolicy policy) {
    return switch (policy) {
      case Never _ -> "never";
      case MoveFreely _ -> "freely";
      case After(Duration wait) ->
          wait.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    };
  }

  /** Returns an error for the first data label that is unknown or has an invalid value. */
  static Optional<SpecFault> validate(ServiceSpec spec) {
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

  /**
   * Returns the data labels, except valid share labels and the hosts label. Container labels count
   * too, so that misplacing a label loses no data.
   */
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
      case "freely" -> Optional.of(new MoveFreely());
      default -> GoDuration.parse(text).map(After::new);
    };
  }
}
