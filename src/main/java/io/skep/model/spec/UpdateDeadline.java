package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFault;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * How long an update waits for a new task to run, set by the service's label {@code
 * io.skep.update.deadline}. Without the label there is no limit, as in Swarm.
 */
public final class UpdateDeadline {
  public static final String LABEL = "io.skep.update.deadline"; // a Go duration, such as 90s

  private UpdateDeadline() {}

  public static Optional<Duration> of(ServiceSpec spec) {
    return labelValue(spec).flatMap(GoDuration::parse).filter(Duration::isPositive);
  }

  public static Optional<String> labelValue(ServiceSpec spec) {
    Map<String, String> labels = spec.labels();
    return labels == null ? Optional.empty() : Optional.ofNullable(labels.get(LABEL));
  }

  public static Optional<SpecFault> validate(ServiceSpec spec) {
    return labelValue(spec)
        .filter(text -> of(spec).isEmpty())
        .map(
            text ->
                SpecFault.invalid(
                    LABEL + ": " + text + " (expected: a duration beyond 0, such as 90s)"));
  }
}
