package io.skep.scheduler;

import java.util.List;

/** A condition that a node must meet to run a group of pending tasks with the same spec. */
interface Filter {
  /** Returns a short name for reports, such as {@code resources}. */
  String name();

  boolean isRelevant();

  /** Whether the node can run one more task of the group. */
  boolean check(NodeInfo node);

  /** Returns Swarm's message for a number of nodes that this filter has refused. */
  String explain(int nodes);

  default String explain(NodeInfo node) {
    return explain(1);
  }

  default String explain(List<NodeInfo> refused) {
    return explain(refused.size());
  }

  static String onNodes(String message, int nodes) {
    return message + " on " + nodes + (nodes == 1 ? " node" : " nodes");
  }
}
