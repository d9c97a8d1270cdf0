package io.skep.entity.deployment;

import java.util.Locale;

/** What a deployment without files does to services, which keep their present specs. */
public enum Operation {
  STOP,
  START,
  RESTART;

  /** Returns the name in lower case, as in the command and the route. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
