package io.skep.membership;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;

/** The members of the Pekko cluster that is used for gossip, as seen by this node. */
record MembershipView(Map<UniqueAddress, Member> members, Set<UniqueAddress> unreachable) {
  static final MembershipView EMPTY = new MembershipView(Map.of(), Set.of());

  MembershipView {
    members = Map.copyOf(members);
    unreachable = Set.copyOf(unreachable);
  }

  /** A restarted node may have several members; it is reachable if one of them is. */
  Map<NodeId, Liveness> livenessByNode() {
    Map<NodeId, Liveness> nodes = new TreeMap<>();
    for (Member member : members.values()) {
      if (isActive(member)) {
        Liveness liveness = isReachable(member) ? Liveness.REACHABLE : Liveness.UNREACHABLE;
        String node = nodeIdOf(member);
        if (!node.isEmpty()) {
          nodes.merge(new NodeId(node), liveness, (a, b) -> a == Liveness.REACHABLE ? a : b);
        }
      }
    }
    return nodes;
  }

  boolean hasReachableMemberAt(Address address) {
    return members.values().stream()
        .anyMatch(each -> each.address().equals(address) && isActive(each) && isReachable(each));
  }

  /** Whether this member has joined, and is not leaving or down. */
  boolean hasActiveMember(UniqueAddress address) {
    Member member = members.get(address);
    return member != null && isActive(member);
  }

  /**
   * Whether this unreachable member delays the removal of another. Pekko removes a member only
   * after all others have seen it leave, and a restarted node cannot join until its old member is
   * removed.
   */
  boolean blocksRemoval(UniqueAddress address) {
    return hasActiveMember(address)
        && !members.values().stream().allMatch(MembershipView::isActive);
  }

  /** Addresses of unreachable members whose node has joined again at another address. */
  List<Address> supersededAddresses() {
    return members.values().stream()
        .filter(old -> !isReachable(old))
        .filter(old -> members.values().stream().anyMatch(other -> isSuccessor(old, other)))
        .map(Member::address)
        .toList();
  }

  private boolean isSuccessor(Member old, Member other) {
    return !other.address().equals(old.address())
        && nodeIdOf(other).equals(nodeIdOf(old))
        && isActive(other)
        && isReachable(other);
  }

  List<Address> memberAddresses(NodeId node) {
    return members.values().stream()
        .filter(each -> nodeIdOf(each).equals(node.value()))
        .map(Member::address)
        .toList();
  }

  private boolean isReachable(Member member) {
    return !unreachable.contains(member.uniqueAddress());
  }

  private static boolean isActive(Member member) {
    MemberStatus status = member.status();
    return !status.equals(MemberStatus.down())
        && !status.equals(MemberStatus.leaving())
        && !status.equals(MemberStatus.exiting())
        && !status.equals(MemberStatus.removed());
  }

  private static String nodeIdOf(Member member) {
    return member.getRoles().stream()
        .map(GossipSystem::node)
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElse("");
  }
}
