package io.skep.orchestrator.deploy.draft;

import java.util.Map;
import java.util.Set;

/**
 * What the client reports about a stack's images, which are named as in the stack's files.
 *
 * @param built images not to look up in a registry: just built, or named only by a build section
 * @param builderNode the ID of the node that has just built them; otherwise empty
 * @param buildId the ID in their {@code BuildTag}; empty if they were built under their own names
 * @param buildable the images of services with a build section
 * @param registryErrors the registry's error for each image that got no digest; empty for no
 *     response
 * @param resolvesTags false if only the built images are to be pinned to a digest or an ID
 */
public record ImageHints(
    Set<String> built,
    String builderNode,
    String buildId,
    Set<String> buildable,
    Map<String, String> registryErrors,
    boolean resolvesTags) {
  /** The extension key in the Compose model. Managers of earlier releases ignore it. */
  public static final String KEY = "x-skep-images";
}
