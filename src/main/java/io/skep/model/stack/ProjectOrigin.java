package io.skep.model.stack;

import java.util.Set;

/**
 * Where a stack's files were read, which only the client knows. Each text may be empty.
 *
 * @param name the name that Compose would give the project
 * @param directory the project's directory; empty if its name was chosen by a variable
 * @param filled the sources of bind mounts that are files at the client, or directories with
 *     content
 * @param node the id of the node whose engine Compose would have used
 */
public record ProjectOrigin(String name, String directory, Set<String> filled, String node) {
  /** Its key in a model; managers of earlier releases pass over such keys. */
  public static final String KEY = "x-skep-project";

  /** Copies the set. */
  public ProjectOrigin {
    filled = Set.copyOf(filled);
  }
}
