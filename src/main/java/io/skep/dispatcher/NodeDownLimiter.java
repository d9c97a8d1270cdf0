package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the rate at which nodes are marked down while most nodes send no heartbeats. The fault is
 * then more likely near the leader than in the nodes, and the remaining nodes could not take all
 * tasks. Times are nanoseconds of a monotonic clock.
 */
final class NodeDownLimiter {
  /** At most 1 in this many nodes may be marked down per interval. */
  private static final int DOWN_RATIO = 10;

  private final long interval;

  /** The nodes marked down in the current outage that have not come back. */
  private final Set<NodeId> markedDown = new HashSet<>();

  private long intervalEnd;
  private int remainingQuota;

  NodeDownLimiter(Duration interval, long now) {
    this.interval = interval.toNanos();
    this.intervalEnd = now;
  }

  /** Records that a node is back, or was removed. */
  void forget(NodeId node) {
    markedDown.remove(node);
  }

  /** Returns the timed-out nodes to mark down now. Silent: no heartbeats, timed out or not. */
  List<NodeId> admit(List<NodeId> timedOut, int silentCount, int notDownCount, long now) {
    if (silentCount == 0) {
      markedDown.clear();
      intervalEnd = now;
    }
    int all = notDownCount + markedDown.size();
    int count = timedOut.size();
    if (count > 0 && interval > 0 && 2 * (silentCount + markedDown.size()) > all) {
      if (now - intervalEnd >= 0) {
        intervalEnd = now + interval;
        remainingQuota = Math.max(1, all / DOWN_RATIO);
      }
      count = Math.min(count, remainingQuota);
      remainingQuota -= count;
    }
    List<NodeId> admitted = timedOut.stream().sorted().limit(count).toList();
    markedDown.addAll(admitted);
    return admitted;
  }
}
