package io.skep.scheduler;

import java.util.List;

/** A condition that a node must meet to run the tasks of a {@link TaskGroup}. */
interface Filter {
  /** Returns a short name for reports, such as {@code resources}. */
  String name();

  /** Whether the filter matters for this group of tasks. */
  boolean applies();

  /** Whether the node can run one more task of the group. */
  boolean check(NodeInfo node);

  /** Returns Swarm's message for a number of nodes that this filter has refused. */
  String explain(int nodes);

  /** Returns why the filter refuses this node. */
  default String explain(NodeInfo node) {
    return explain(1);
  }

  /** Returns the message for these nodes, which this filter has refused. */
  default String explain(List<NodeInfo> refused) {
    return explain(refused.size());
  }

  /** Formats {@code MESSAGE on N nodes}. */
  static String onNodes(String message, int nodes) {
    return message + " on " + nodes + (nodes == 1 ? " node" : " nodes");
  }
}
