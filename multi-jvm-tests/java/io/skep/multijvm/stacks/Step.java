package io.skep.multijvm.stacks;

import java.util.Locale;

/** What happens to the stacks, in this order. */
enum Step {
  DEPLOY,
  /** The same files are deployed with another value of {@code RELEASE}. */
  UPDATE,
  /** The manager's daemon restarts. In Docker Swarm, that is its engine. */
  DAEMON,
  /** The engine of the troubled worker restarts. */
  ENGINE,
  /** The troubled worker has no network for seven seconds. */
  OUTAGE,
  /** The troubled worker is drained. */
  DRAIN,
  /** The troubled worker becomes active again. */
  RETURN;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
