package io.skep.api.control;

import io.skep.command.Commands;
import io.skep.raft.Managers;
import io.skep.state.LiveView;

/** The parts of this manager that the routes of the node-to-node control port need. */
public interface LocalManager {
  LiveView view();

  /** Commands fail as unavailable unless this manager is the leader. */
  Commands commands();

  /** The Raft group. */
  Managers managers();

  /** Whether this manager is the leader and accepts commands. */
  boolean leads();
}
