package io.skep.model.spec.validation;

import io.skep.model.spec.ResourceLimits;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import io.skep.model.spec.node.DiscreteResource;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.NamedResource;
import io.skep.model.spec.node.Resources;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks that resources are not too small, and that generic resources are valid. */
final class ResourceChecks {
  private static final long MIN_NANO_CPUS = 1_000_000;
  private static final long MIN_MEMORY_BYTES = 4L * 1024 * 1024;
  private static final int MIN_PLAIN_EXPONENT = -4; // below it, %g prints an exponent

  private ResourceChecks() {}

  static Optional<SpecFault> check(@Nullable ResourceRequirements resources) {
    if (resources == null) {
      return Optional.empty();
    }
    ResourceLimits limits = resources.limits();
    Resources reservations = resources.reservations();
    return SpecFaults.first(
        () ->
            limits == null
                ? Optional.empty()
                : checkAmounts(limits.nanoCpus(), limits.memoryBytes()),
        () ->
            reservations == null
                ? Optional.empty()
                : checkAmounts(reservations.nanoCpus(), reservations.memoryBytes()),
        () ->
            reservations == null
                ? Optional.empty()
                : checkGenericResources(reservations.genericResources()));
  }

  private static Optional<SpecFault> checkAmounts(long nanoCpus, long memory) {
    return SpecFaults.first(
        () ->
            SpecFaults.invalidIf(
                nanoCpus != 0 && nanoCpus < MIN_NANO_CPUS,
                "invalid cpu value " + formatCpus(nanoCpus) + ": Must be at least 0.001"),
        () ->
            SpecFaults.invalidIf(
                memory != 0 && memory < MIN_MEMORY_BYTES,
                "invalid memory value " + memory + ": Must be at least 4MiB"));
  }

  /** Formats a number of nano-CPUs as CPUs, like Go's {@code %g}. */
  private static String formatCpus(long nanos) {
    BigDecimal value = BigDecimal.valueOf(nanos, 9).stripTrailingZeros();
    int exponent = value.precision() - value.scale() - 1;
    if (exponent >= MIN_PLAIN_EXPONENT) {
      return value.toPlainString();
    }
    String digits = value.unscaledValue().abs().toString();
    String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
    return (nanos < 0 ? "-" : "")
        + digits.charAt(0)
        + fraction
        + String.format("e-%02d", -exponent);
  }

  private static Optional<SpecFault> checkGenericResources(
      @Nullable List<GenericResource> resources) {
    for (GenericResource resource : resources == null ? List.<GenericResource>of() : resources) {
      DiscreteResource discrete = resource.discreteResourceSpec();
      NamedResource name = resource.namedResourceSpec();
      if ((discrete == null) == (name == null)) {
        return Optional.of(
            SpecFault.invalid("generic resource: expected either a named or a discrete one"));
      }
      String kind = discrete != null ? discrete.kind() : name == null ? null : name.kind();
      if (kind == null || kind.isEmpty()) {
        return Optional.of(SpecFault.invalid("generic resource: no kind"));
      }
      if (discrete != null && discrete.value() <= 0) {
        return Optional.of(
            SpecFault.invalid(
                "generic resource " + kind + ": " + discrete.value() + " (expected: > 0)"));
      }
    }
    return Optional.empty();
  }
}
