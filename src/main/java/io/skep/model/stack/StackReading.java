package io.skep.model.stack;

import java.util.Set;

/**
 * How the files of a stack were interpreted: as a Swarm stack file or as a Compose file, and why.
 *
 * @param format {@code stack}, {@code compose}, or {@code compose-0.3} for Skep 0.3's Compose rules
 * @param reason why that format was chosen, as a clause to follow "because"
 * @param harmless the warnings that do not affect how any service behaves
 */
public record StackReading(String format, String reason, Set<String> harmless) {
  public StackReading {
    harmless = Set.copyOf(harmless);
  }
}
