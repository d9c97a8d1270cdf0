package io.skep.entity.node;

import io.skep.model.json.ApiString;

/** The observed state of a node. */
public enum NodeState implements ApiString {
  /** The node responds and can run tasks. */
  READY("ready"),
  /** The node does not respond. */
  DOWN("down"),
  /** The node has not registered yet, has stopped responding, or only its Skep daemon is down. */
  UNKNOWN("unknown"),
  /** The node is stopping its tasks to leave the swarm; after that it is down. */
  DISCONNECTED("disconnected");

  private final String text;

  NodeState(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
