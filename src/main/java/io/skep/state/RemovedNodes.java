package io.skep.state;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The nodes that were removed from the swarm. Their certificates may still be valid, so managers
 * must refuse them.
 *
 * <p>The managers cannot tell when a certificate expires: the validity period may change, external
 * CAs have their own, and clocks differ. So entries do not expire; if there are too many, the
 * oldest is dropped. The limit is higher than the number of nodes that leave a large swarm while a
 * certificate is valid. {@code byIndex} is keyed by the log index of the removal.
 */
public record RemovedNodes(PSet<NodeId> all, PSortedMap<Long, NodeId> byIndex) {
  /** This many entries take about 20 MB. */
  private static final int MAX_ENTRIES = 100_000;

  static final RemovedNodes NONE = new RemovedNodes(HashTreePSet.empty(), TreePMap.empty());

  /** Whether this node was removed. A removal is final, because IDs are never reused. */
  public boolean has(NodeId node) {
    return all.contains(node);
  }

  /** Returns the index of the last removal; 0 if there was none. */
  public long lastIndex() {
    return byIndex.isEmpty() ? 0 : byIndex.lastKey();
  }

  public List<NodeId> removedAfter(long index) {
    return List.copyOf(byIndex.tailMap(index, false).values());
  }

  RemovedNodes with(NodeId node, long index) {
    return with(node, index, MAX_ENTRIES);
  }

  RemovedNodes with(NodeId node, long index, int maxEntries) {
    if (all.size() < maxEntries) {
      return new RemovedNodes(all.plus(node), byIndex.plus(index, node));
    }
    Map.Entry<Long, NodeId> oldest = byIndex.firstEntry();
    return new RemovedNodes(
        all.minus(oldest.getValue()).plus(node), byIndex.minus(oldest.getKey()).plus(index, node));
  }
}
