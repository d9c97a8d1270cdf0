package io.skep.api.automation;

import io.skep.model.Immutable;
import io.skep.model.spec.ServiceSpec;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * How a service is scaled, by the rule of Kubernetes' Horizontal Pod Autoscaler: to as many
 * replicas as bring the load of each to its target.
 *
 * @param targets the load that one task should have, by metric
 * @param cooldown the least time since the service was last changed
 */
record Scaling(long min, long max, Map<Metric, Double> targets, String query, Duration cooldown) {
  static final String PREFIX = "io.skep.autoscale.";

  /** A load within this share of the target changes nothing. */
  private static final double TOLERANCE = 0.1;

  /** What is measured. */
  enum Metric {
    /** In percent of a core. */
    CPU("cpu"),
    /** In MiB, without inactive files. */
    MEMORY("memory"),
    /** The value of the query, which is that of all tasks together. */
    QUERY("target");

    final String label;

    Metric(String label) {
      this.label = label;
    }
  }

  /** Reads the labels; throws {@link IllegalArgumentException} if they are wrong. */
  static Optional<Scaling> of(ServiceSpec spec) {
    if (Immutable.sortedOrEmpty(spec.labels()).keySet().stream()
        .noneMatch(key -> key.startsWith(PREFIX))) {
      return Optional.empty();
    }
    Map<Metric, Double> targets = new EnumMap<>(Metric.class);
    for (Metric metric : Metric.values()) {
      number(spec, metric.label).ifPresent(target -> targets.put(metric, target));
    }
    Scaling scaling =
        new Scaling(
            number(spec, "min").orElse(1.0).longValue(),
            number(spec, "max").orElse(0.0).longValue(),
            targets,
            spec.label(PREFIX + "query").orElse(""),
            Automation.duration(spec, PREFIX + "cooldown").orElse(Duration.ofMinutes(2)));
    if (spec.replicas().isEmpty()
        || scaling.min < 1
        || scaling.max < scaling.min
        || targets.isEmpty()
        || scaling.query.isEmpty() == targets.containsKey(Metric.QUERY)) {
      throw new IllegalArgumentException(
          PREFIX
              + "* is incomplete (expected: a replicated service, 1 <= min <= max, and cpu, memory, or"
              + " query with target)");
    }
    return Optional.of(scaling);
  }

  private static Optional<Double> number(ServiceSpec spec, String key) {
    return spec.label(PREFIX + key)
        .map(
            text -> {
              if (!text.matches("\\d{1,9}(\\.\\d+)?") || Double.parseDouble(text) == 0) {
                throw new IllegalArgumentException(
                    PREFIX + key + ": " + text + " (expected: a number above 0)");
              }
              return Double.valueOf(text);
            });
  }

  /**
   * Returns the replicas for the loads of all tasks together; the metric that needs most counts.
   */
  long replicas(long now, Map<Metric, Double> totals) {
    double needed =
        targets.entrySet().stream()
            .mapToDouble(
                each -> Objects.requireNonNull(totals.get(each.getKey())) / each.getValue())
            .max()
            .orElseThrow();
    return Math.clamp(
        Math.abs(needed - now) <= TOLERANCE * now ? now : (long) Math.ceil(needed), min, max);
  }
}
