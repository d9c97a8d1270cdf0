package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The outcome of a trial.
 *
 * @param engine the version of the hosts' Docker Engine
 */
record Observations(
    Side side, String engine, List<String> stacks, List<Step> steps, List<Fact> facts) {
  private static final ObjectMapper JSON = new ObjectMapper();

  static Observations read(Path file) {
    try {
      return JSON.readValue(file.toFile(), Observations.class);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "no saved observations in " + file + ": " + e.getMessage(), e);
    }
  }

  void save(Path file) throws IOException {
    JSON.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), this);
  }

  /** Returns the part about some stacks. The steps must be the same, as each leaves its traces. */
  Observations part(List<String> someStacks, List<Step> sameSteps) {
    if (!stacks.containsAll(someStacks) || !steps.equals(sameSteps)) {
      throw new IllegalArgumentException(
          "saved for %s: %s through %s (expected: %s through %s)"
              .formatted(side, stacks, steps, someStacks, sameSteps));
    }
    List<Fact> some =
        facts.stream()
            .filter(
                fact ->
                    someStacks.stream().anyMatch(stack -> fact.service().startsWith(stack + "_")))
            .toList();
    return new Observations(side, engine, someStacks, steps, some);
  }
}
