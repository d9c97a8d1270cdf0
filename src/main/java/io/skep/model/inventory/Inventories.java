package io.skep.model.inventory;

import io.skep.model.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The nodes' responses to one {@link InventoryQuery}. Each node is in one of the components.
 *
 * @param unresponsive why each unresponsive node did not respond, such as {@code it is down}
 * @param unsupported the nodes whose release is too old to support the query
 */
public record Inventories(
    Map<NodeId, Inventory> found, Map<NodeId, String> unresponsive, Set<NodeId> unsupported) {
  /** The result if there was nothing to query. */
  public static final Inventories NONE = new Inventories(Map.of(), Map.of(), Set.of());

  public Inventories {
    found = Collections.unmodifiableMap(new TreeMap<>(found));
    unresponsive = Collections.unmodifiableMap(new TreeMap<>(unresponsive));
    unsupported = Collections.unmodifiableSet(new TreeSet<>(unsupported));
  }

  /** Returns the nodes that are known to have this volume or host path. */
  public Set<NodeId> nodesWith(String source) {
    return found.entrySet().stream()
        .filter(each -> each.getValue().has(source))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
