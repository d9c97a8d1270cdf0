package io.skep.access;

import java.util.Locale;

/** The operation that a request performs on an object, as named in access rules. */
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
  /** Needed in addition for anything that amounts to root on a host, such as a bind mount. */
  PRIVILEGED,
  /** Approve another user's request, for changes that need a second person's approval. */
  APPROVE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
