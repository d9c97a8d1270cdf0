package io.skep.entity.deployment;

import java.util.Locale;

/** How far a deployment is. */
public enum DeploymentState {
  RUNNING,
  ROLLING_BACK,
  SUCCEEDED,
  /** It has failed, and all is as it was before. */
  ROLLED_BACK,
  /** It has failed, and was not taken back, or not wholly. */
  FAILED;

  public boolean hasEnded() {
    return this != RUNNING && this != ROLLING_BACK;
  }

  /** Returns the name in lower case. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
