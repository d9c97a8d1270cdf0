package io.skep.model;

/** The {@code /_ping} response header in which a manager reports the ID of its swarm. */
public final class SwarmHeader {
  public static final String NAME = "Skep-Swarm-Id";

  private SwarmHeader() {}
}
