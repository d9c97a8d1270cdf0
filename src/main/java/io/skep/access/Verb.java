package io.skep.access;

import java.util.Locale;

/** What a request does with an object. */
public enum Verb {
  /** List and inspect. */
  READ,
  /** Read the output of containers. */
  LOGS,
  CREATE,
  UPDATE,
  DELETE,
  /** Give a secret, config, network or volume to a service. */
  USE,
  /** Run a command in a container, attach to it, signal it, or copy its files. */
  EXEC,
  /** Needed besides the others for all that amounts to root on a host, such as a bind mount. */
  PRIVILEGED,
  /** Be the second person for the request of another. */
  APPROVE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
