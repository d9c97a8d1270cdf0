package io.skep.model.stack;

import java.util.Set;

/**
 * Where a stack's Compose files came from, as reported by the client. Each string may be empty.
 *
 * @param name the name that Compose would give the project
 * @param directory the project's directory; empty if an environment variable set the project name
 * @param nonEmptyBindSources the bind mount sources that exist on the client as files or non-empty
 *     directories
 * @param node the ID of the node whose Docker engine Compose would have used
 */
public record ProjectOrigin(
    String name, String directory, Set<String> nonEmptyBindSources, String node) {
  /** The extension key for the origin in a Compose model; older managers ignore it. */
  public static final String KEY = "x-skep-project";

  public ProjectOrigin {
    nonEmptyBindSources = Set.copyOf(nonEmptyBindSources);
  }
}
