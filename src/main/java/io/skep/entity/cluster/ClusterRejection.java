package io.skep.entity.cluster;

import io.skep.model.Rejection;

/** Reasons why a command to the cluster object (the swarm's own settings) is refused. */
public sealed interface ClusterRejection extends Rejection {
  record NoSwarm() implements ClusterRejection {
    @Override
    public Code code() {
      return Code.UNAVAILABLE;
    }

    @Override
    public String message() {
      return "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\""
          + " to connect this node to swarm and try again.";
    }
  }

  /** The join token is invalid, revoked, expired or used up. */
  record InvalidJoinToken() implements ClusterRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "A valid join token is necessary to join this cluster";
    }
  }

  /** A join pass is a join token with limits, such as an expiry. */
  record NoSuchJoinPass(String id) implements ClusterRejection {
    @Override
    public Code code() {
      return Code.NOT_FOUND;
    }

    @Override
    public String message() {
      return "join token " + id + " not found";
    }
  }

  record BadJoinPass(String message) implements ClusterRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }
  }
}
