package io.skep.model;

import java.util.Optional;

/** Detects the unsupported snap build of Docker, whose client can open only its own socket. */
public final class SnapEngine {
  private SnapEngine() {}

  /** Returns an error if an engine's {@code DockerRootDir} belongs to the snap; else empty. */
  public static Optional<String> refusal(String rootDirectory) {
    return Optional.of(rootDirectory)
        .filter(root -> root.startsWith("/var/snap/"))
        .map(
            root ->
                "The engine is from the snap (%s), which is not supported, as its client cannot reach Skep. Replace it with Docker CE or docker.io; see docs/requirements.md."
                    .formatted(root));
  }
}
