package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The service label that delays a service's first tasks until other services are running. */
public final class StartAfter {
  /** Its value is a comma-separated list of service names. */
  public static final String LABEL = "io.skep.start-after";

  public static final int MAX_SERVICES = 100;

  private StartAfter() {}

  public static List<String> serviceNames(ServiceSpec spec) {
    return spec.label(LABEL).stream()
        .flatMap(value -> Stream.of(value.split(",", MAX_SERVICES)))
        .map(String::strip)
        .toList();
  }

  public static Optional<SpecFault> validate(ServiceSpec spec) {
    return serviceNames(spec).stream()
        .filter(name -> !name.matches("[\\w-]{1,63}") || name.equals(spec.name()))
        .findFirst()
        .map(
            name ->
                SpecFault.invalid(
                    "%s: %s (expected: the names of at most %d other services, with commas)"
                        .formatted(LABEL, SpecFaults.quoted(name), MAX_SERVICES)));
  }
}
