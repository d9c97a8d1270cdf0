package io.skep.model.image;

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

  /** In a task's error, this stands between Docker's message and the error of the pull. */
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
    if (start < 0) {
      return Optional.empty();
    }
    String answer = taskError.substring(start);
    if (LOGIN.matcher(answer).find()) {
      return Optional.of(
          answer.contains("does not exist") && !answer.contains("no basic auth credentials")
              ? LOGIN_REFUSED_OR_MISSING
              : LOGIN_REFUSED);
    }
    return Optional.of(UNKNOWN.matcher(answer).find() ? MISSING : OTHER);
  }
}
