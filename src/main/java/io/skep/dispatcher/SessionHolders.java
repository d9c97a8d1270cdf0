package io.skep.dispatcher;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which host has the session of a node when two connect with its certificate, as a cloned
 * machine and its original do. The first keeps it while it answers, unless the other one is at the
 * node's recorded address. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class SessionHolders {
  /** What becomes of a new session. */
  public enum Outcome {
    /** It replaces the present one. */
    ACCEPTED,
    /** The present one may be dead, as after a change of the address; that will show. */
    REFUSED,
    /** Both hosts are alive. */
    DUPLICATE
  }

  private final Map<NodeId, String> addresses = new HashMap<>();

  /** When a second host was first refused for the present session. */
  private final Map<NodeId, Long> challenged = new HashMap<>();

  /** This manager, whose own agent needs no session while it leads. */
  private final NodeId self;

  SessionHolders(NodeId self) {
    this.self = self;
  }

  /**
   * Judges a session from this IP address.
   *
   * @param silence after which the present session would have ended without a frame
   */
  Outcome judge(NodeId id, Node node, String address, Duration silence, long now) {
    if (isKnownCopy(node, address)) {
      return Outcome.DUPLICATE;
    }
    String holder = id.equals(self) ? node.status().address() : addresses.getOrDefault(id, address);
    if (address.equals(holder) || address.equals(node.status().address()) || node.isSilent()) {
      return Outcome.ACCEPTED;
    }
    long since = challenged.computeIfAbsent(id, _ -> now);
    return now - since > silence.toNanos() ? Outcome.DUPLICATE : Outcome.REFUSED;
  }

  /**
   * Whether the node's present session is that of a known copy or of a copy of this manager, which
   * this manager has let in while it did not lead.
   */
  boolean isHeldByCopy(NodeId id, Node node) {
    String address = addresses.getOrDefault(id, "");
    return isKnownCopy(node, address)
        || (id.equals(self) && !address.equals(node.status().address()));
  }

  /** A copy stays out until the node is down, so that it gains nothing by a restart or failover. */
  private static boolean isKnownCopy(Node node, String address) {
    return !node.isDown()
        && !address.equals(node.status().address())
        && node.condition(NodeCondition.Type.DUPLICATE_IDENTITY)
            .filter(condition -> address.equals(condition.address()))
            .isPresent();
  }

  /** Returns the condition of a node as which the host at this address connects too. */
  static NodeCondition condition(Node node, String address) {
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
    challenged.remove(id);
  }

  void closed(NodeId id) {
    addresses.remove(id);
    challenged.remove(id);
  }
}
