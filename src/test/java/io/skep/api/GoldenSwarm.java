package io.skep.api;

import io.skep.api.gate.SwarmLifecycle;

/** A swarm of one manager in memory, for tests of other packages. */
public final class GoldenSwarm {
  private GoldenSwarm() {}

  /** Returns a newly initialized swarm. */
  public static SwarmLifecycle founded() {
    GoldenWorld world = new GoldenWorld();
    GoldenWireTest.found(world);
    return world;
  }
}
