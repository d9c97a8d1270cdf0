package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A service's autoscaling policy, from its {@code io.skep.autoscale.*} labels.
 *
 * @param targets the desired load per task, by metric
 * @param query the PromQL query for {@link Metric#QUERY}; empty without that metric
 * @param cooldown the minimum time between a change of the service and its next scaling
 */
public record Autoscaling(
    long min, long max, Map<Metric, Double> targets, String query, Duration cooldown) {
  public static final String LABEL_PREFIX = "io.skep.autoscale.";

  private static final Duration DEFAULT_COOLDOWN = Duration.ofMinutes(2);
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}(\\.\\d+)?");

  public enum Metric {
    /** In percent of a core. */
    CPU("cpu"),
    /** In MiB, without the inactive file cache. */
    MEMORY("memory"),
    /** The result of the PromQL query, which is the total over all tasks. */
    QUERY("target");

    private final String key;

    Metric(String key) {
      this.key = key;
    }
  }

  /** Whether the spec has any autoscaling label, valid or not. */
  public static boolean isRequested(ServiceSpec spec) {
    return Immutable.sortedOrEmpty(spec.labels()).keySet().stream()
        .anyMatch(key -> key.startsWith(LABEL_PREFIX));
  }

  /** Parses the labels; empty if there are none, or if they are invalid. */
  public static Optional<Autoscaling> of(ServiceSpec spec) {
    return isRequested(spec) && validate(spec).isEmpty()
        ? Optional.of(read(spec))
        : Optional.empty();
  }

  public static Optional<SpecFault> validate(ServiceSpec spec) {
    if (!isRequested(spec)) {
      return Optional.empty();
    }
    return Stream.of("cpu", "memory", "target", "min", "max")
        .filter(key -> label(spec, key).isPresent() && number(spec, key).isEmpty())
        .findFirst()
        .flatMap(key -> invalid(spec, key, "a number above 0"))
        .or(() -> validateCooldown(spec))
        .or(() -> validateCombination(spec, read(spec)));
  }

  /** Clamps a replica count to the bounds, but leaves a service that is scaled to 0 stopped. */
  public long clamp(long replicas) {
    return replicas == 0 ? 0 : Math.clamp(replicas, min, max);
  }

  private static Optional<SpecFault> validateCooldown(ServiceSpec spec) {
    return label(spec, "cooldown")
        .filter(text -> GoDuration.parse(text).isEmpty())
        .flatMap(text -> invalid(spec, "cooldown", "a duration, such as 5m"));
  }

  private static Optional<SpecFault> validateCombination(ServiceSpec spec, Autoscaling policy) {
    if (spec.replicas().isEmpty()) {
      return Optional.of(
          SpecFault.malformed(
              LABEL_PREFIX + "* is for replicated services (expected: --mode replicated)"));
    }
    if (policy.min < 1) {
      return invalid(spec, "min", "at least 1");
    }
    if (policy.max < policy.min) {
      return invalid(spec, "max", "a number of replicas, at least the minimum " + policy.min);
    }
    if (policy.query.isEmpty() && policy.targets.containsKey(Metric.QUERY)) {
      return invalid(spec, "query", "a PromQL query, since there is a target");
    }
    if (!policy.query.isEmpty() && !policy.targets.containsKey(Metric.QUERY)) {
      return invalid(spec, "target", "the amount of the query's value for each task");
    }
    return SpecFaults.malformedIf(
        policy.targets.isEmpty(),
        LABEL_PREFIX + "* names no load (expected: cpu, memory, or query with target)");
  }

  private static Optional<SpecFault> invalid(ServiceSpec spec, String key, String expected) {
    String value = label(spec, key).map(text -> ": " + SpecFaults.quoted(text)).orElse(": missing");
    return Optional.of(
        SpecFault.malformed(LABEL_PREFIX + key + value + " (expected: " + expected + ")"));
  }

  private static Autoscaling read(ServiceSpec spec) {
    Map<Metric, Double> targets = new EnumMap<>(Metric.class);
    for (Metric metric : Metric.values()) {
      number(spec, metric.key).ifPresent(target -> targets.put(metric, target));
    }
    return new Autoscaling(
        number(spec, "min").orElse(1.0).longValue(),
        number(spec, "max").orElse(0.0).longValue(),
        Collections.unmodifiableMap(targets),
        label(spec, "query").orElse(""),
        label(spec, "cooldown").flatMap(GoDuration::parse).orElse(DEFAULT_COOLDOWN));
  }

  private static Optional<Double> number(ServiceSpec spec, String key) {
    return label(spec, key)
        .filter(NUMBER.asMatchPredicate())
        .map(Double::valueOf)
        .filter(number -> number > 0);
  }

  private static Optional<String> label(ServiceSpec spec, String key) {
    return spec.label(LABEL_PREFIX + key);
  }
}
