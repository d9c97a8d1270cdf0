package io.skep.model.image;

import io.skep.model.spec.container.ImageName;
import java.util.Optional;
import java.util.regex.Pattern;

/** Why an image could not be pulled, as far as the words of engines and registries tell. */
public enum PullFailure {
  /** The registry does not accept the service's login, or wants one. */
  LOGIN_REFUSED,
  /** The registry gives one answer for a refused login and for a repository that it lacks. */
  LOGIN_REFUSED_OR_MISSING,
  /** The registry does not have the image. */
  MISSING,
  /** The node does not reach the registry, or cannot store the image. */
  OTHER;

  /** In a task's error, this stands between its first words and the error of the pull. */
  public static final String SEPARATOR = ": the pull failed: ";

  private static final Pattern LOGIN =
      Pattern.compile(
          "(?i)unauthorized|forbidden|(?<!permission )denied|no basic auth credentials"
              + "|authentication required|authorization failed|incorrect username or password");
  private static final Pattern UNKNOWN =
      Pattern.compile("(?i)not found|manifest unknown|name unknown|no matching manifest");

  /** Whether another login may help. */
  public boolean mayBeLogin() {
    return this == LOGIN_REFUSED || this == LOGIN_REFUSED_OR_MISSING;
  }

  /** Reads a task's error; empty if it does not come from a pull. */
  public static Optional<PullFailure> of(String taskError) {
    int start = taskError.indexOf(SEPARATOR);
    return start < 0 ? Optional.empty() : Optional.of(ofAnswer(taskError.substring(start)));
  }

  /** Reads what an engine says about a pull or a lookup that has failed. */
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
   * Returns the error of a task whose image is not on the node and could not be pulled. The kind of
   * failure comes first, as {@code docker service ps} shows only 30 characters.
   *
   * @param missing Docker's message for an image that is not there
   */
  public static String taskError(String image, String missing, String answer) {
    // A name without a registry is often that of an image which was built on another host.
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
