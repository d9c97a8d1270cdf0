package io.skep.api.control;

import io.skep.command.Commands;
import io.skep.raft.Managers;
import io.skep.state.LiveView;

/** What the routes of the control port need from the manager that serves them. */
public interface LocalManager {
  LiveView view();

  /** Commands fail as unavailable unless this manager is the leader. */
  Commands commands();

  /** The Raft group. */
  Managers managers();

  /** Whether this manager is the leader and accepts commands. */
  boolean leads();
}
