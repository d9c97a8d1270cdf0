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
  /** The registry does not have the image. */
  MISSING,
  /** The node cannot reach the registry, or cannot store the image. */
  OTHER;

  /** Separates the summary in a task's error from the pull's own error. */
  public static final String SEPARATOR = ": the pull failed: ";

  private static final Pattern LOGIN =
      Pattern.compile(
          "(?i)unauthorized|forbidden|(?<!permission )denied|no basic auth credentials"
              + "|authentication required|authorization failed|incorrect username or password");
  private static final Pattern UNKNOWN =
      Pattern.compile("(?i)not found|manifest unknown|name unknown|no matching manifest");

  /** Whether other credentials may help. */
  public boolean mayBeLogin() {
    return this == LOGIN_REFUSED || this == LOGIN_REFUSED_OR_MISSING;
  }

  /** Classifies a task's error; empty if it does not come from a pull. */
  public static Optional<PullFailure> of(String taskError) {
    int start = taskError.indexOf(SEPARATOR);
    return start < 0 ? Optional.empty() : Optional.of(ofAnswer(taskError.substring(start)));
  }

  /** Classifies the engine's error for a failed pull or registry lookup. */
  public static PullFailure ofAnswer(String answer) {
    if (DiskUse.isOutOfSpace(answer)) {
      return OTHER;
    }
    if (LOGIN.matcher(answer).find()) {
      return (answer.contains("does not exist") || answer.contains("pull access denied"))
              && !answer.contains("no basic auth credentials")
          ? LOGIN_REFUSED_OR_MISSING
          : LOGIN_REFUSED;
    }
    return UNKNOWN.matcher(answer).find() ? MISSING : OTHER;
  }

  /**
   * Returns the error for a task whose image is not on the node and could not be pulled. The kind
   * of failure comes first, because {@code docker service ps} shows only 30 characters.
   *
   * @param missing Docker's message for an image that does not exist
   */
  public static String taskError(String image, String missing, String answer) {
    // A name without a registry often means an image that was built on another host.
    boolean mayBeLocal =
        ImageName.registry(image).isEmpty()
            && !answer.contains("toomanyrequests")
            && !DiskUse.isOutOfSpace(answer);
    String start =
        switch (ofAnswer(answer)) {
          case LOGIN_REFUSED -> "Registry login refused for " + image;
          case LOGIN_REFUSED_OR_MISSING ->
              mayBeLocal ? missing : "Registry access denied for " + image;
          case MISSING -> missing;
          case OTHER -> mayBeLocal ? missing : "Cannot pull " + image;
        };
    return start + SEPARATOR + answer;
  }
}
