package io.skep.entity.deployment;

import java.util.Locale;

/** What a deployment without Compose files does to services, which keep their current specs. */
public enum Operation {
  STOP,
  START,
  RESTART;

  /** Returns the name in lower case, as in the CLI command and the API route. */
  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
