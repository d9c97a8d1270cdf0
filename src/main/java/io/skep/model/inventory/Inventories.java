package io.skep.model.inventory;

import io.skep.model.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the nodes have answered to one {@link InventoryQuery}. Each node is in one of the three.
 *
 * @param silent why a node has not answered, such as {@code it is down}
 * @param old the nodes whose release does not know the question
 */
public record Inventories(
    Map<NodeId, Inventory> found, Map<NodeId, String> silent, Set<NodeId> old) {
  /** Stands for the answers if there was nothing to ask. */
  public static final Inventories NONE = new Inventories(Map.of(), Map.of(), Set.of());

  /** Sorts the collections. */
  public Inventories {
    found = Collections.unmodifiableMap(new TreeMap<>(found));
    silent = Collections.unmodifiableMap(new TreeMap<>(silent));
    old = Collections.unmodifiableSet(new TreeSet<>(old));
  }

  /** Returns the nodes that are known to have a volume with this name, or this path. */
  public Set<NodeId> nodesWith(String source) {
    return found.entrySet().stream()
        .filter(each -> each.getValue().has(source))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
