package io.skep.model.spec.validation;

import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates the specs of secrets and configs ("payloads") as Docker Swarm does. */
public final class PayloadSpecs {
  private static final int MAX_NAME_LENGTH = 64;
  private static final Pattern NAME =
      Pattern.compile("[a-zA-Z0-9]+(?:[a-zA-Z0-9-_.]*[a-zA-Z0-9])?");

  public static final int SECRET_LIMIT_BYTES = 500 * 1024; // Exclusive.

  public static final int CONFIG_LIMIT_BYTES = 1000 * 1024; // Exclusive.

  private PayloadSpecs() {}

  public static Optional<SpecFault> validateSecret(PayloadSpec spec, int dataBytes) {
    return SpecFaults.first(
        () -> checkName(spec.name()),
        () -> Optional.ofNullable(spec.driver()).flatMap(PayloadSpecs::checkDriver),
        () ->
            spec.hasDriver() && dataBytes == 0
                ? Optional.empty()
                : checkSize("secret", dataBytes, SECRET_LIMIT_BYTES));
  }

  public static Optional<SpecFault> validateConfig(PayloadSpec spec, int dataBytes) {
    return SpecFaults.first(
        () -> checkName(spec.name()), () -> checkSize("config", dataBytes, CONFIG_LIMIT_BYTES));
  }

  // LogDriver, a name with options, is also the type of a secret driver.
  private static Optional<SpecFault> checkDriver(LogDriver driver) {
    return SpecFaults.invalidIf(
        SpecFaults.isEmpty(driver.name()), "secret driver must have a name");
  }

  private static Optional<SpecFault> checkName(@Nullable String name) {
    if (name == null || name.isEmpty()) {
      return Optional.of(SpecFault.invalid("name must be provided"));
    }
    return SpecFaults.invalidIf(
        name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches(),
        "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character"
            + " must be [a-zA-Z0-9]");
  }

  private static Optional<SpecFault> checkSize(String kind, int dataBytes, int limit) {
    return SpecFaults.invalidIf(
        dataBytes < 1 || dataBytes >= limit,
        kind + " data must be larger than 0 and less than " + limit + " bytes");
  }
}
