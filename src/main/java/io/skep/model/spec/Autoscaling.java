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
  public static final String PREFIX = "io.skep.autoscale.";

  private static final Duration COOLDOWN = Duration.ofMinutes(2);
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
  public static boolean isAsked(ServiceSpec spec) {
    return Immutable.sortedOrEmpty(spec.labels()).keySet().stream()
        .anyMatch(key -> key.startsWith(PREFIX));
  }

  /** Parses the labels; empty if there are none, or if they are invalid. */
  public static Optional<Autoscaling> of(ServiceSpec spec) {
    return isAsked(spec) && fault(spec).isEmpty() ? Optional.of(read(spec)) : Optional.empty();
  }

  public static Optional<SpecFault> fault(ServiceSpec spec) {
    if (!isAsked(spec)) {
      return Optional.empty();
    }
    return Stream.of("cpu", "memory", "target", "min", "max")
        .filter(key -> text(spec, key).isPresent() && number(spec, key).isEmpty())
        .findFirst()
        .flatMap(key -> expected(spec, key, "a number above 0"))
        .or(() -> faultOfCooldown(spec))
        .or(() -> faultOfWhole(spec, read(spec)));
  }

  /** Clamps a replica count to the bounds, but leaves a service that is scaled to 0 stopped. */
  public long within(long replicas) {
    return replicas == 0 ? 0 : Math.clamp(replicas, min, max);
  }

  private static Optional<SpecFault> faultOfCooldown(ServiceSpec spec) {
    return text(spec, "cooldown")
        .filter(text -> GoDuration.parse(text).isEmpty())
        .flatMap(text -> expected(spec, "cooldown", "a duration, such as 5m"));
  }

  private static Optional<SpecFault> faultOfWhole(ServiceSpec spec, Autoscaling read) {
    if (spec.replicas().isEmpty()) {
      return Optional.of(
          SpecFault.unreadable(
              PREFIX + "* is for replicated services (expected: --mode replicated)"));
    }
    if (read.min < 1) {
      return expected(spec, "min", "at least 1");
    }
    if (read.max < read.min) {
      return expected(spec, "max", "a number of replicas, at least the minimum " + read.min);
    }
    if (read.query.isEmpty() && read.targets.containsKey(Metric.QUERY)) {
      return expected(spec, "query", "a PromQL query, since there is a target");
    }
    if (!read.query.isEmpty() && !read.targets.containsKey(Metric.QUERY)) {
      return expected(spec, "target", "the amount of the query's value for each task");
    }
    return SpecFaults.unreadableIf(
        read.targets.isEmpty(),
        PREFIX + "* names no load (expected: cpu, memory, or query with target)");
  }

  private static Optional<SpecFault> expected(ServiceSpec spec, String key, String expected) {
    String value = text(spec, key).map(text -> ": " + SpecFaults.quoted(text)).orElse(": missing");
    return Optional.of(
        SpecFault.unreadable(PREFIX + key + value + " (expected: " + expected + ")"));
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
        text(spec, "query").orElse(""),
        text(spec, "cooldown").flatMap(GoDuration::parse).orElse(COOLDOWN));
  }

  private static Optional<Double> number(ServiceSpec spec, String key) {
    return text(spec, key)
        .filter(NUMBER.asMatchPredicate())
        .map(Double::valueOf)
        .filter(number -> number > 0);
  }

  private static Optional<String> text(ServiceSpec spec, String key) {
    return spec.label(PREFIX + key);
  }
}
