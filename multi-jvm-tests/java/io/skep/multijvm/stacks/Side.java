package io.skep.multijvm.stacks;

import java.util.Locale;

/** The orchestrator of a trial. */
enum Side {
  SWARM,
  COMPOSE,
  SKEP;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
