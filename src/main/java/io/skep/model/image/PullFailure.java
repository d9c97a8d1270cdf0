package io.skep.model.image;

import io.skep.model.spec.container.ImageName;
import java.util.Optional;
import java.util.regex.Pattern;

/** Why an image pull failed, as inferred from the error messages of engines and registries. */
public enum PullFailure {
  /** The registry rejects the service's credentials, or requires some. */
  LOGIN_REFUSED,
  /** The registry responds the same way to rejected credentials and to a missing repository. */
  LOGIN_REFUSED_OR_MISSING,
  MISSING,
  /** The node cannot reach the registry, or cannot store the image. */
  OTHER;

  /** Separates the summary in a task's error from the pull's own error. */
  public static final String SEPARATOR = ": the pull failed: ";

  private static final Pattern LOGIN =
      Pattern.compile(
          "(?i)unauthorized|forbidden|(?<!permission )denied|no basic auth credentials"
              + "|authentication required|authorization failed|incorrect username or password");
  private static final Pattern NOT_FOUND =
      Pattern.compile("(?i)not found|manifest unknown|name unknown|no matching manifest");

  public boolean mayBeAuthError() {
    return this == LOGIN_REFUSED || this == LOGIN_REFUSED_OR_MISSING;
  }

  /** Classifies a task's error; empty if it does not come from a pull. */
  public static Optional<PullFailure> of(String taskError) {
    int start = taskError.indexOf(SEPARATOR);
    return start < 0 ? Optional.empty() : Optional.of(ofEngineError(taskError.substring(start)));
  }

  /** Classifies the engine's error for a failed pull or registry lookup. */
  public static PullFailure ofEngineError(String engineError) {
    if (DiskUse.isOutOfSpace(engineError)) {
      return OTHER;
    }
    if (LOGIN.matcher(engineError).find()) {
      return (engineError.contains("does not exist") || engineError.contains("pull access denied"))
              && !engineError.contains("no basic auth credentials")
          ? LOGIN_REFUSED_OR_MISSING
          : LOGIN_REFUSED;
    }
    return NOT_FOUND.matcher(engineError).find() ? MISSING : OTHER;
  }

  /**
   * Returns the error for a task whose image is not on the node and could not be pulled. The kind
   * of failure comes first, because {@code docker service ps} shows only 30 characters.
   */
  public static String taskError(String image, String notFoundMessage, String engineError) {
    // A name without a registry often means an image that was built on another host.
    boolean mayBeLocal =
        ImageName.registry(image).isEmpty()
            && !engineError.contains("toomanyrequests")
            && !DiskUse.isOutOfSpace(engineError);
    String summary =
        switch (ofEngineError(engineError)) {
          case LOGIN_REFUSED -> "Registry login refused for " + image;
          case LOGIN_REFUSED_OR_MISSING ->
              mayBeLocal ? notFoundMessage : "Registry access denied for " + image;
          case MISSING -> notFoundMessage;
          case OTHER -> mayBeLocal ? notFoundMessage : "Cannot pull " + image;
        };
    return summary + SEPARATOR + engineError;
  }
}
