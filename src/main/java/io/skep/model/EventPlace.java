package io.skep.model;

/** An event's position in an event log whose oldest part has been moved to an archive. */
public enum EventPlace {
  /** After the archived events, where the log has no gaps. */
  LIVE,
  /** In the archived range, but retained in the log with all earlier events of its entity. */
  KEPT,
  /** Like {@link #KEPT}, but earlier events of its entity are gone, so it cannot be replayed. */
  DETACHED
}
