package io.skep.api.control;

import io.skep.command.Commands;
import io.skep.raft.Managers;
import io.skep.state.LiveView;

/** What the HTTP routes of the node-to-node control port need from this manager. */
public interface LocalManager {
  LiveView view(); // this manager's continuously updated copy of the swarm's state

  /** Submits commands, which fail as unavailable unless this manager is the leader. */
  Commands commands();

  /** The Raft group. */
  Managers raftGroup();

  /** Whether this manager is the leader and accepts commands. */
  boolean isActiveLeader();
}
