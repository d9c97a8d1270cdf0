package io.skep.orchestrator.deploy.draft;

import java.util.Map;
import java.util.Set;

/**
 * What the client reports about a stack's images, which are named as in the stack's files.
 *
 * @param built images not to look up in a registry: just built, or named only by a build section
 * @param builder the ID of the node that has just built them; otherwise empty
 * @param build the ID in their {@link BuildTag}; empty if they were built under their own names
 * @param buildable the images of services with a build section
 * @param refusals the registry's error for each image that got no digest; empty for no response
 * @param resolves false if only the built images are to be pinned to a digest or an ID
 */
public record ImageHints(
    Set<String> built,
    String builder,
    String build,
    Set<String> buildable,
    Map<String, String> refusals,
    boolean resolves) {
  /** The extension key in the Compose model. Managers of earlier releases ignore it. */
  public static final String KEY = "x-skep-images";
}
