package io.skep.model;

import java.util.Optional;

/**
 * The Docker Engine from Ubuntu's snap. Its {@code docker} command may open only its own socket.
 */
public final class SnapEngine {
  private SnapEngine() {}

  /**
   * Returns why an engine with this {@code DockerRootDir} cannot be used; empty if it is no snap.
   */
  public static Optional<String> refusal(String rootDirectory) {
    return Optional.of(rootDirectory)
        .filter(root -> root.startsWith("/var/snap/"))
        .map(
            root ->
                "The engine is from the snap (%s), which is not supported, as its client cannot reach Skep. Replace it with Docker CE or docker.io; see docs/requirements.md."
                    .formatted(root));
  }
}
