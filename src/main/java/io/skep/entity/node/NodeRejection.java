package io.skep.entity.node;

import io.skep.model.Rejection;

/** Reasons why a command to a node is refused. */
public sealed interface NodeRejection extends Rejection {

  record LastManager() implements NodeRejection {
    @Override
    public String message() {
      return "attempting to demote the last manager of the swarm";
    }
  }

  record QuorumLoss() implements NodeRejection {
    @Override
    public String message() {
      return "can't remove member from the raft: this would result in a loss of quorum";
    }
  }

  record IsManager(String id) implements NodeRejection {
    @Override
    public String message() {
      return "node "
          + id
          + " is a cluster manager and is a member of the raft cluster. It must be demoted to"
          + " worker before removal";
    }
  }

  /** The node was demoted, but the managers have not removed it from the Raft group yet. */
  record StillRaftMember(String id) implements NodeRejection {
    @Override
    public String message() {
      return "node "
          + id
          + " was demoted and is still a member of the raft cluster: the managers have not agreed to"
          + " remove it yet. Try again; if that goes on, see \"skep health\" on a manager";
    }
  }

  record NotDown(String id) implements NodeRejection {
    @Override
    public String message() {
      return "node " + id + " is not down and can't be removed";
    }
  }
}
