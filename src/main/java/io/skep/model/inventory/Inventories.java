package io.skep.model.inventory;

import io.skep.model.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The nodes' reports of the volumes, paths, ports and containers that an {@link InventoryQuery}
 * asks about. Each node has either answered, is unresponsive (with a reason such as "it is down"),
 * or runs a release that is too old for the query ("unsupported").
 */
public record Inventories(
    Map<NodeId, Inventory> byNode, Map<NodeId, String> unresponsive, Set<NodeId> unsupported) {
  public static final Inventories NONE = new Inventories(Map.of(), Map.of(), Set.of());

  public Inventories {
    byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
    unresponsive = Collections.unmodifiableMap(new TreeMap<>(unresponsive));
    unsupported = Collections.unmodifiableSet(new TreeSet<>(unsupported));
  }

  /** Returns the nodes that are known to have this volume or host path. */
  public Set<NodeId> nodesWith(String source) {
    return byNode.entrySet().stream()
        .filter(each -> each.getValue().has(source))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
