package io.skep.api.gate;

import java.util.Locale;

/** The swarm membership state of this node, with Docker's names. */
public enum LocalNodeState {
  INACTIVE,
  PENDING,
  ACTIVE,
  ERROR,
  LOCKED;

  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
