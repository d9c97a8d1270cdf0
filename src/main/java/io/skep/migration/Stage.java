package io.skep.migration;

/** How far a host has come in a migration from Docker Swarm, in order. Stored on disk by name. */
public enum Stage {
  /** Nothing has changed yet. */
  PLANNED,
  /** The nodes' availability is saved, and Docker Swarm's nodes may be paused. */
  PAUSING,
  /** The last host of each task is saved, and the tasks may be stopped. */
  STOPPING,
  /** The engine may have left Docker Swarm. */
  LEAVING,
  /** The host is in Skep, and all objects are imported. */
  MOVED,
  /** The host is returning to Docker Swarm, by {@code skep migrate back}. */
  RETURNING,
  /** The host is back in Docker Swarm, but some services still wait for other hosts. */
  RETURNED
}
