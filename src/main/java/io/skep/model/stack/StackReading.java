package io.skep.model.stack;

import java.util.Set;

/**
 * How the files of a stack were read.
 *
 * @param format {@code stack}, {@code compose} or {@code compose-0.3}
 * @param reason a clause that follows "because"
 * @param harmless those of the warnings that do not change what a service does
 */
public record StackReading(String format, String reason, Set<String> harmless) {
  /** Copies the set. */
  public StackReading {
    harmless = Set.copyOf(harmless);
  }
}
