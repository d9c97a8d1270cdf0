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

/** How long a drained node may keep its tasks, by labels of the node. */
public final class DrainDeadline {
  /** The label: a duration in Go's format, {@code 0} or {@code never}. */
  public static final String LABEL = "io.skep.drain.deadline";

  /** The same for the present drain only. It takes precedence, and ends with the drain. */
  public static final String ONCE = "io.skep.drain.deadline.once";

  /** The deadline without a label. */
  public static final Duration DEFAULT = Duration.ofMinutes(15);

  private DrainDeadline() {}

  /** Returns the deadline that the labels set for a drain; {@link Instant#MAX} for none at all. */
  public static Optional<Instant> of(NodeSpec spec, Instant begun) {
    return Stream.of(ONCE, LABEL)
        .flatMap(key -> label(spec, key).flatMap(text -> parse(text, begun)).stream())
        .findFirst();
  }

  /** Returns what is wrong with the labels that an update of a node sets or changes. */
  public static Optional<SpecFault> check(NodeSpec before, NodeSpec spec) {
    return Stream.of(ONCE, LABEL)
        .filter(key -> !label(before, key).equals(label(spec, key)))
        .flatMap(key -> label(spec, key).flatMap(text -> check("label " + key, text)).stream())
        .findFirst();
  }

  /** Returns what is wrong with a deadline that was given under this name. */
  public static Optional<SpecFault> check(String name, String text) {
    return parse(text, Instant.EPOCH).isPresent()
        ? Optional.empty()
        : Optional.of(
            SpecFault.unreadable(
                "%s: %s (expected: a duration such as 90s, 10m or 2h, 0, or never)"
                    .formatted(name, SpecFaults.quoted(text))));
  }

  /** Returns the spec that drains the node, with a deadline for this drain unless that is null. */
  public static NodeSpec draining(NodeSpec spec, @Nullable String deadline) {
    Map<String, String> labels = new HashMap<>(Immutable.sortedOrEmpty(spec.labels()));
    if (deadline != null) {
      labels.put(ONCE, deadline);
    }
    return new NodeSpec(spec.name(), labels, spec.role(), Availability.DRAIN.toString());
  }

  /** Returns the spec without {@link #ONCE}, unless it drains the node. */
  public static NodeSpec withoutSpent(NodeSpec spec) {
    if (Availability.DRAIN.is(spec.availability())) {
      return spec;
    }
    Map<String, String> labels = new HashMap<>(Immutable.sortedOrEmpty(spec.labels()));
    labels.remove(ONCE);
    return new NodeSpec(spec.name(), labels, spec.role(), spec.availability());
  }

  private static Optional<String> label(NodeSpec spec, String key) {
    return Optional.ofNullable(spec.labels()).map(labels -> labels.get(key));
  }

  private static Optional<Instant> parse(String text, Instant begun) {
    return switch (text) {
      case "0" -> Optional.of(begun);
      case "never" -> Optional.of(Instant.MAX);
      default -> GoDuration.parse(text).map(begun::plus);
    };
  }
}
