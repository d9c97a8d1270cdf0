package io.skep.dispatcher;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which host gets a node's session when two hosts connect with the node's certificate, as a
 * cloned machine and its original do. The first host keeps the session while it responds, unless
 * the second is at the node's recorded address. Times are nanoseconds of a monotonic clock. Not
 * thread-safe.
 */
public final class SessionHolders {
  public enum Outcome {
    /** The new session replaces the current one, if there is any. */
    ACCEPTED,
    /** Refused for now: the current session may be dead, as after an address change. */
    REFUSED,
    /** Refused, because both hosts are alive. */
    DUPLICATE
  }

  private final Map<NodeId, String> addresses = new HashMap<>();

  /** When a second host was first refused during the node's current session. */
  private final Map<NodeId, Long> firstRefusedAt = new HashMap<>();

  /** This manager, whose own agent needs no session while it leads. */
  private final NodeId self;

  SessionHolders(NodeId self) {
    this.self = self;
  }

  /** Decides on a new session from this IP. A dead session ends within {@code silenceTimeout}. */
  Outcome decide(NodeId id, Node node, String address, Duration silenceTimeout, long now) {
    if (isKnownClone(node, address)) {
      return Outcome.DUPLICATE;
    }
    String holder = id.equals(self) ? node.status().address() : addresses.getOrDefault(id, address);
    if (address.equals(holder) || address.equals(node.status().address()) || node.isSilent()) {
      return Outcome.ACCEPTED;
    }
    long since = firstRefusedAt.computeIfAbsent(id, _ -> now);
    return now - since > silenceTimeout.toNanos() ? Outcome.DUPLICATE : Outcome.REFUSED;
  }

  /**
   * Whether the node's current session belongs to a known clone or to a clone of this manager. Such
   * a session can have been accepted while this manager was not the leader.
   */
  boolean isHeldByClone(NodeId id, Node node) {
    String address = addresses.getOrDefault(id, "");
    return isKnownClone(node, address)
        || (id.equals(self) && !address.equals(node.status().address()));
  }

  /** A clone stays refused until the node is down, even across a restart or failover. */
  private static boolean isKnownClone(Node node, String address) {
    return !node.isDown()
        && !address.equals(node.status().address())
        && node.condition(NodeCondition.Type.DUPLICATE_IDENTITY)
            .filter(condition -> address.equals(condition.address()))
            .isPresent();
  }

  /** Returns the node condition that reports a clone at this address. */
  static NodeCondition duplicateCondition(Node node, String address) {
    return new NodeCondition(
        NodeCondition.Type.DUPLICATE_IDENTITY.toString(),
        ("The host at %s has the identity of this node, which is at %s, and is refused. If it is a"
                + " copy of that machine, run \"docker swarm leave\" on %1$s, and join it as a new node.")
            .formatted(address, node.status().address()),
        address,
        null);
  }

  void opened(NodeId id, String address) {
    addresses.put(id, address);
    firstRefusedAt.remove(id);
  }

  void closed(NodeId id) {
    addresses.remove(id);
    firstRefusedAt.remove(id);
  }
}
