package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A service's policy for canary updates, from its labels. To promote the canaries is to update the
 * remaining tasks.
 *
 * @param count how many new tasks (canaries) run beside the old ones
 * @param promoteAfter how long all canaries must be healthy to be promoted; null for manual only
 * @param deadline how long after the update unpromoted canaries are rolled back; null for never
 */
public record CanaryPolicy(
    long count, @Nullable Duration promoteAfter, @Nullable Duration deadline) {
  /** The label with the number of canaries; 0 means none. */
  public static final String LABEL = "io.skep.canary";

  public static final String PROMOTE_AFTER_LABEL = "io.skep.canary.promote-after";
  public static final String DEADLINE_LABEL = "io.skep.canary.deadline";

  private static final long MAX_CANARIES = 1_000;

  /** Returns the spec's policy; empty if it asks for no canaries, or its labels are invalid. */
  public static Optional<CanaryPolicy> of(ServiceSpec spec) {
    return count(spec)
        .filter(count -> count > 0 && findError(spec).isEmpty())
        .map(
            count ->
                new CanaryPolicy(
                    count, duration(spec, PROMOTE_AFTER_LABEL), duration(spec, DEADLINE_LABEL)));
  }

  /** Validates the labels. Tolerates an unchanged error, because older releases did not check. */
  public static Optional<SpecFault> validate(@Nullable ServiceSpec before, ServiceSpec spec) {
    Optional<String> error = findError(spec);
    return error
        .filter(_ -> before == null || !error.equals(findError(before)))
        .map(SpecFault::malformed);
  }

  private static Optional<String> findError(ServiceSpec spec) {
    if (spec.label(LABEL).isPresent() && count(spec).isEmpty()) {
      return invalid(spec, LABEL, "a number of tasks from 0 to " + MAX_CANARIES);
    }
    for (String key : List.of(PROMOTE_AFTER_LABEL, DEADLINE_LABEL)) {
      if (spec.label(key).isPresent() && duration(spec, key) == null) {
        return invalid(spec, key, "a duration beyond 0, such as 90s, 10m or 24h");
      }
    }
    Duration after = duration(spec, PROMOTE_AFTER_LABEL);
    Duration deadline = duration(spec, DEADLINE_LABEL);
    if (after != null && deadline != null && deadline.compareTo(after) <= 0) {
      return invalid(spec, DEADLINE_LABEL, "longer than " + PROMOTE_AFTER_LABEL);
    }
    return count(spec)
        .filter(count -> count > 0)
        .flatMap(_ -> unsupportedReason(spec))
        .map(why -> "label " + LABEL + ": " + why);
  }

  private static Optional<String> unsupportedReason(ServiceSpec spec) {
    ServiceMode mode = spec.mode();
    if (mode != null && mode.replicated() == null) {
      return Optional.of(
          (spec.runsToCompletion() ? "a job" : "a global service")
              + " cannot have canaries (expected: mode replicated)");
    }
    return Optional.ofNullable(spec.taskTemplate())
        // MoveFreely: the volumes are disposable.
        .filter(_ -> !(DataPolicy.of(spec) instanceof DataPolicy.MoveFreely))
        .flatMap(task -> LocalVolumes.writable(task).stream().findFirst())
        .map(
            volume ->
                ("a canary and an old task would both write to volume %s (expected: a read-only"
                        + " mount, or %s=freely if tasks can share and lose its data)")
                    .formatted(SpecFaults.quoted(volume), DataPolicy.LABEL));
  }

  private static Optional<String> invalid(ServiceSpec spec, String key, String expected) {
    return spec.label(key)
        .map(
            value ->
                "label %s: %s (expected: %s)".formatted(key, SpecFaults.quoted(value), expected));
  }

  private static Optional<Long> count(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(text -> text.matches("\\d{1,9}"))
        .map(Long::valueOf)
        .filter(count -> count <= MAX_CANARIES);
  }

  private static @Nullable Duration duration(ServiceSpec spec, String key) {
    return spec.label(key).flatMap(GoDuration::parse).filter(Duration::isPositive).orElse(null);
  }

  public static List<String> warnings(ServiceSpec spec) {
    return Stream.of(PROMOTE_AFTER_LABEL, DEADLINE_LABEL)
        .filter(key -> spec.label(key).isPresent() && spec.label(LABEL).isEmpty())
        .map(key -> "label " + key + " has no effect without " + LABEL)
        .toList();
  }
}
