package io.skep.entity.deployment;

import java.util.Locale;

/** The progress of a deployment, which is one change of a whole stack. */
public enum DeploymentState {
  RUNNING,
  ROLLING_BACK,
  SUCCEEDED,
  /** The deployment failed and was completely rolled back. */
  ROLLED_BACK,
  /** The deployment failed and was not rolled back, or only in part. */
  FAILED;

  public boolean hasEnded() {
    return this != RUNNING && this != ROLLING_BACK;
  }

  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
