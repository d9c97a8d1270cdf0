package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.time.Duration;
import java.util.Optional;

/** The label that makes a service update itself when its image's tag points to a new image. */
public final class ImageTracking {
  /** The label; its value is the time between two checks, such as {@code 1h}. */
  public static final String LABEL = "io.skep.image.track";

  private ImageTracking() {}

  /** Whether the spec has the label, valid or not. */
  public static boolean isRequested(ServiceSpec spec) {
    return spec.label(LABEL).isPresent();
  }

  /** Returns the time between two checks; empty if the label is missing or invalid. */
  public static Optional<Duration> interval(ServiceSpec spec) {
    return spec.label(LABEL).flatMap(GoDuration::parse);
  }

  public static Optional<SpecFault> validate(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(text -> GoDuration.parse(text).isEmpty())
        .map(
            text ->
                SpecFault.malformed(
                    LABEL
                        + ": "
                        + SpecFaults.quoted(text)
                        + " (expected: a duration, such as 5m)"));
  }
}
