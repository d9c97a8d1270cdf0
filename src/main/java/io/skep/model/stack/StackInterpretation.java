package io.skep.model.stack;

import java.util.Set;

/**
 * How the files of a stack were interpreted: as a Swarm stack file or as a Compose file, and why.
 *
 * @param format {@code stack}, {@code compose}, or {@code compose-0.3} for Skep 0.3's Compose rules
 * @param reason why that format was chosen, as a clause to follow "because"
 * @param harmlessWarnings the warnings that do not affect how any service behaves
 */
public record StackInterpretation(String format, String reason, Set<String> harmlessWarnings) {
  public StackInterpretation {
    harmlessWarnings = Set.copyOf(harmlessWarnings);
  }
}
