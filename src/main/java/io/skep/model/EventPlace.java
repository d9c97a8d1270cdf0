package io.skep.model;

/** Where an event stands in a log whose beginning has moved to an archive. */
public enum EventPlace {
  /** After the archived events, where the log has no gaps. */
  LIVE,
  /** Among the archived events, but kept, together with all earlier ones of its entity. */
  KEPT,
  /** Like {@link #KEPT}, but its entity has lost events, so no state can be computed from it. */
  DETACHED
}
