package io.skep.node;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Extra addresses at which to look for managers, in case the addresses in the swarm's own state are
 * outdated. They are only hints: certificates decide who is a manager. Thread-safe.
 */
public final class ManagerHints {
  /** Advice to append to messages about unreachable managers. */
  public static final String ADVICE =
      "If managers have new addresses, run \"skep move --manager ADDRESS\" here with one of them;"
          + " see \"Renumber a swarm\" in docs/nodes.md.";

  // The addresses that managers have reported for themselves.
  private final Map<NodeId, String> announced = new ConcurrentHashMap<>();
  private volatile List<String> fromOperator = List.of();
  private volatile List<String> discovered = List.of();

  public void setFromOperator(List<String> addresses) {
    fromOperator = List.copyOf(addresses);
  }

  public void setDiscovered(List<String> addresses) {
    discovered = List.copyOf(addresses);
  }

  public void announce(NodeId manager, String address) {
    announced.put(manager, address);
  }

  public List<String> announced() {
    return List.copyOf(announced.values());
  }

  public List<String> all() {
    return Stream.of(fromOperator, discovered, announced())
        .flatMap(List::stream)
        .distinct()
        .toList();
  }
}
