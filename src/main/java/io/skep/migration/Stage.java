package io.skep.migration;

/** How far a host has come, in the order of the stages. Their names are stored on the host. */
public enum Stage {
  /** Nothing has changed yet. */
  PLANNED,
  /** The file has the nodes' availability, and Docker Swarm may be paused. */
  PAUSING,
  /** The file has the last place of each task, and the tasks may be stopped. */
  STOPPING,
  /** The engine may have left Docker Swarm. */
  LEAVING,
  /** Skep has all objects. */
  MOVED,
  /** The host is on its way back. */
  RETURNING,
  /** The host is back, and the file has only the services that wait for other hosts. */
  RETURNED
}
