package io.skep.orchestrator.deploy.draft;

import java.util.Map;
import java.util.Set;

/**
 * What a client says about the images of a stack, which are named as in its files.
 *
 * @param built those that no registry is asked for: they were just built, or only a build names
 *     them
 * @param builder the id of the node that has just built them; else empty
 * @param build the ID in the {@link BuildTag} of each; empty if they have their own names
 * @param buildable those of services that say how to build them
 * @param refusals what registries have said instead of a digest; an empty text for no answer
 * @param resolves false if no image is to be pinned, except for the built ones
 */
public record ImageHints(
    Set<String> built,
    String builder,
    String build,
    Set<String> buildable,
    Map<String, String> refusals,
    boolean resolves) {
  /** The key in a Compose model, where an earlier manager passes over it. */
  public static final String KEY = "x-skep-images";
}
