package io.skep.scheduler;

import io.skep.entity.node.Node;

/** A scheduler filter that accepts nodes whose state is ready and whose availability is active. */
record ReadyFilter() implements Filter {
  @Override
  public String name() {
    return "ready";
  }

  @Override
  public boolean isRelevant() {
    return true;
  }

  @Override
  public boolean check(NodeInfo node) {
    return node.isAvailable();
  }

  /** Returns the state of the node, which is more precise than Swarm's message. */
  @Override
  public String explain(NodeInfo info) {
    Node node = info.node();
    return !node.isReady() ? node.status().state() : node.isDrained() ? "drained" : "paused";
  }

  @Override
  public String explain(int nodes) {
    return nodes == 1
        ? "1 node not available for new tasks"
        : nodes + " nodes not available for new tasks";
  }
}
