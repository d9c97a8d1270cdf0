package io.skep.state;

import io.skep.model.NodeId;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Assigns nodes small numbers, from 1 to {@link #MAX_NUMBER}, in the order in which they joined;
 * the search for a free one starts after {@code last}. The routing mesh uses them in addresses and
 * packet marks. The rule must never change, because each manager derives the numbers from the log.
 */
public record NodeNumbers(PMap<NodeId, Integer> byNode, int last) {
  public static final int MAX_NUMBER = 16_000;

  static final NodeNumbers NONE = new NodeNumbers(HashTreePMap.empty(), 0);

  /** Returns the number of a node; empty if the node is unknown or the numbers had run out. */
  public Optional<Integer> of(NodeId node) {
    return Optional.ofNullable(byNode.get(node));
  }

  NodeNumbers with(NodeId node) {
    if (byNode.containsKey(node) || byNode.size() >= MAX_NUMBER) {
      return this;
    }
    int next = last % MAX_NUMBER + 1;
    while (byNode.containsValue(next)) {
      next = next % MAX_NUMBER + 1;
    }
    return new NodeNumbers(byNode.plus(node, next), next);
  }

  NodeNumbers without(NodeId node) {
    return new NodeNumbers(byNode.minus(node), last);
  }
}
