package io.skep.model;

/** The header of {@code /_ping} by which a manager names its swarm. */
public final class SwarmHeader {
  public static final String NAME = "Skep-Swarm-Id";

  private SwarmHeader() {}
}
