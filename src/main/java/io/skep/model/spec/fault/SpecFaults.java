package io.skep.model.spec.fault;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Building blocks for spec validation, where a check returns its error or an empty result. As in
 * Docker Swarm, the engine reports a "malformed" spec, and the managers an "invalid" one.
 */
public final class SpecFaults {
  private SpecFaults() {}

  /** Runs the checks in order and returns the first error; the remaining checks do not run. */
  @SafeVarargs
  public static Optional<SpecFault> first(Supplier<Optional<SpecFault>>... checks) {
    for (Supplier<Optional<SpecFault>> check : checks) {
      Optional<SpecFault> fault = check.get();
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  public static Optional<SpecFault> invalidIf(boolean condition, String message) {
    return condition ? Optional.of(SpecFault.invalid(message)) : Optional.empty();
  }

  public static Optional<SpecFault> malformedIf(boolean condition, String message) {
    return condition ? Optional.of(SpecFault.malformed(message)) : Optional.empty();
  }

  public static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }

  public static boolean isEmpty(@Nullable String text) {
    return text == null || text.isEmpty();
  }

  /** Returns the text in quotes, like Go's {@code %q}. */
  public static String quoted(@Nullable String text) {
    StringBuilder quoted = new StringBuilder("\"");
    String given = text == null ? "" : text;
    for (int i = 0; i < given.length(); i++) {
      char c = given.charAt(i);
      switch (c) {
        case '"', '\\' -> quoted.append('\\').append(c);
        case '\n' -> quoted.append("\\n");
        case '\r' -> quoted.append("\\r");
        case '\t' -> quoted.append("\\t");
        default -> {
          if (c < ' ' || c == 0x7f) {
            quoted.append(String.format("\\x%02x", (int) c));
          } else {
            quoted.append(c);
          }
        }
      }
    }
    return quoted.append('"').toString();
  }
}
