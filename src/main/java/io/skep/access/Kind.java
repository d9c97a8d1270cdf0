package io.skep.access;

import java.util.Locale;

/** The kind of object that an access rule or a request applies to. */
public enum Kind {
  /** A service with its tasks and their containers. */
  SERVICE,
  NODE,
  NETWORK,
  SECRET,
  CONFIG,
  /** The swarm's settings, metrics, tokens and keys. */
  SWARM,
  /** The events and past states of all objects, and subscriptions to those events. */
  HISTORY,
  /** The access policy. */
  ACCESS,
  /** A volume of the swarm, which a CSI driver provides. */
  CLUSTER_VOLUME,
  /** This and the next two: any such object on the manager's own Docker Engine. */
  CONTAINER,
  IMAGE,
  VOLUME,
  /** Everything else on the manager's Docker Engine and Skep daemon. */
  HOST;

  /** Whether such objects belong to the swarm, not to one host. */
  public boolean isSwarmScoped() {
    return compareTo(CONTAINER) < 0;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
