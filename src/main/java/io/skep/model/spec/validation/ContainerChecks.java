package io.skep.model.spec.validation;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Healthcheck;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the image, the mounts and the health check of a container. */
final class ContainerChecks {
  private static final long MIN_DURATION_NANOS = 1_000_000;

  private ContainerChecks() {}

  static Optional<SpecFault> check(@Nullable ContainerSpec container) {
    if (container == null) {
      return Optional.of(SpecFault.invalid("TaskSpec: missing runtime"));
    }
    return SpecFaults.first(
        () -> checkImage(container.image()),
        () -> checkMounts(container.mounts()),
        () -> checkHealthcheck(container.healthcheck()));
  }

  private static Optional<SpecFault> checkImage(@Nullable String given) {
    String image = given == null ? "" : given;
    return SpecFaults.first(
        () ->
            SpecFaults.invalidIf(
                image.isEmpty(), "ContainerSpec: image reference must be provided"),
        () ->
            SpecFaults.invalidIf(
                !ImageReference.isValid(image),
                "ContainerSpec: " + SpecFaults.quoted(image) + " is not a valid repository/tag"));
  }

  private static Optional<SpecFault> checkMounts(@Nullable List<Mount> mounts) {
    Set<String> targets = new HashSet<>();
    for (Mount mount : mounts == null ? List.<Mount>of() : mounts) {
      String target = mount.target() == null ? "" : mount.target();
      if (!targets.add(target)) {
        return Optional.of(SpecFault.invalid("ContainerSpec: duplicate mount point: " + target));
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkHealthcheck(@Nullable Healthcheck check) {
    if (check == null) {
      return Optional.empty();
    }
    return SpecFaults.first(
        () -> checkMinDuration("Interval", check.interval()),
        () -> checkMinDuration("Timeout", check.timeout()),
        () -> checkMinDuration("StartPeriod", check.startPeriod()),
        () -> checkMinDuration("StartInterval", check.startInterval()),
        () ->
            SpecFaults.invalidIf(
                check.retries() < 0, "ContainerSpec: Retries in HealthConfig cannot be negative"));
  }

  private static Optional<SpecFault> checkMinDuration(String field, long nanos) {
    return SpecFaults.invalidIf(
        nanos != 0 && nanos < MIN_DURATION_NANOS,
        "ContainerSpec: " + field + " in HealthConfig cannot be less than 1ms");
  }
}
