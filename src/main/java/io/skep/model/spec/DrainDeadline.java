package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import io.skep.model.spec.node.Availability;
import io.skep.model.spec.node.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The node labels that limit how long a draining node may keep its tasks. */
public final class DrainDeadline {
  /** The label: a duration in Go's format, {@code 0} or {@code never}. */
  public static final String LABEL = "io.skep.drain.deadline";

  /** Overrides {@link #LABEL} for the current drain only, and is removed when that ends. */
  public static final String THIS_DRAIN_LABEL = "io.skep.drain.deadline.once";

  public static final Duration DEFAULT = Duration.ofMinutes(15);

  private DrainDeadline() {}

  /** Returns the deadline that the labels set, if any; {@link Instant#MAX} for "never". */
  public static Optional<Instant> of(NodeSpec spec, Instant drainStart) {
    return Stream.of(THIS_DRAIN_LABEL, LABEL)
        .flatMap(key -> label(spec, key).flatMap(text -> parse(text, drainStart)).stream())
        .findFirst();
  }

  /** Validates the deadline labels that a node update sets or changes. */
  public static Optional<SpecFault> validate(NodeSpec before, NodeSpec spec) {
    return Stream.of(THIS_DRAIN_LABEL, LABEL)
        .filter(key -> !label(before, key).equals(label(spec, key)))
        .flatMap(key -> label(spec, key).flatMap(text -> validate("label " + key, text)).stream())
        .findFirst();
  }

  /** Validates a deadline; {@code name} identifies the label or option in the error message. */
  public static Optional<SpecFault> validate(String name, String text) {
    return parse(text, Instant.EPOCH).isPresent()
        ? Optional.empty()
        : Optional.of(
            SpecFault.malformed(
                "%s: %s (expected: a duration such as 90s, 10m or 2h, 0, or never)"
                    .formatted(name, SpecFaults.quoted(text))));
  }

  /** Returns the spec that drains the node, with a deadline for this drain unless it is null. */
  public static NodeSpec draining(NodeSpec spec, @Nullable String deadline) {
    Map<String, String> labels = new HashMap<>(Immutable.sortedOrEmpty(spec.labels()));
    if (deadline != null) {
      labels.put(THIS_DRAIN_LABEL, deadline);
    }
    return new NodeSpec(spec.name(), labels, spec.role(), Availability.DRAIN.toString());
  }

  /** Removes {@link #THIS_DRAIN_LABEL} from the spec, unless the node is still being drained. */
  public static NodeSpec withoutStaleDeadline(NodeSpec spec) {
    if (Availability.DRAIN.is(spec.availability())) {
      return spec;
    }
    Map<String, String> labels = new HashMap<>(Immutable.sortedOrEmpty(spec.labels()));
    labels.remove(THIS_DRAIN_LABEL);
    return new NodeSpec(spec.name(), labels, spec.role(), spec.availability());
  }

  private static Optional<String> label(NodeSpec spec, String key) {
    return Optional.ofNullable(spec.labels()).map(labels -> labels.get(key));
  }

  private static Optional<Instant> parse(String text, Instant drainStart) {
    return switch (text) {
      case "0" -> Optional.of(drainStart);
      case "never" -> Optional.of(Instant.MAX);
      default -> GoDuration.parse(text).map(drainStart::plus);
    };
  }
}
