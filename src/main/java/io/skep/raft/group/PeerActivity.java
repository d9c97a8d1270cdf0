package io.skep.raft.group;

import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers.Manager;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Determines which Raft members are reachable: those that have responded to Ratis within {@code
 * timeoutMillis}. {@code self} is this member's id.
 */
public record PeerActivity(String self, long timeoutMillis) {
  /** A member is responsive if it has responded within a quarter of the timeout. */
  private static final int RESPONSIVE_DIVISOR = 4;

  public List<Manager> allMembers(ManagerGroup group) throws IOException {
    var leader = group.info().getLeaderId();
    var silenceMillis = millisSinceResponse(group);
    return group.peers().stream()
        .map(
            peer ->
                new Manager(
                    peer.getId().toString(),
                    peer.getAddress(),
                    peer.getId().equals(leader),
                    reachability(peer, silenceMillis)))
        .sorted((member, other) -> member.id().compareTo(other.id()))
        .toList();
  }

  /**
   * The other members that are responsive or, if there are none, the one that responded last. This
   * is stricter than reachability, which a member retains for a while after it has died:
   * transferring leadership to a dead member would block all writes.
   */
  public List<Manager> responsiveMembers(ManagerGroup group) throws IOException {
    var silenceMillis = millisSinceResponse(group);
    var others =
        allMembers(group).stream()
            .filter(
                member ->
                    !member.id().equals(self) && member.reachability() == Reachability.REACHABLE)
            .sorted(
                Comparator.comparingLong(
                    member -> silenceMillis.getOrDefault(member.id(), Long.MAX_VALUE)))
            .toList();
    var responsive =
        others.stream()
            .filter(
                member ->
                    silenceMillis.getOrDefault(member.id(), Long.MAX_VALUE)
                        <= timeoutMillis / RESPONSIVE_DIVISOR)
            .toList();
    return responsive.isEmpty() ? others.stream().limit(1).toList() : responsive;
  }

  private Reachability reachability(RaftPeer peer, Map<String, Long> silenceMillis) {
    var elapsedMillis = silenceMillis.get(peer.getId().toString());
    if (elapsedMillis == null) {
      return peer.getId().toString().equals(self) ? Reachability.REACHABLE : Reachability.UNKNOWN;
    }
    return elapsedMillis <= timeoutMillis ? Reachability.REACHABLE : Reachability.UNREACHABLE;
  }

  private static Map<String, Long> millisSinceResponse(ManagerGroup group) throws IOException {
    var role = group.info().getRoleInfoProto();
    var silenceMillis = new HashMap<String, Long>();
    if (role.hasLeaderInfo()) {
      role.getLeaderInfo()
          .getFollowerInfoList()
          .forEach(member -> putSilence(member, silenceMillis));
    } else if (role.hasFollowerInfo()) {
      putSilence(role.getFollowerInfo().getLeaderInfo(), silenceMillis);
    }
    return silenceMillis;
  }

  private static void putSilence(ServerRpcProto peer, Map<String, Long> silenceMillis) {
    silenceMillis.put(peer.getId().getId().toStringUtf8(), peer.getLastRpcElapsedTimeMs());
  }

  /** Whether this member is a leader with a majority, or has recently heard from such a leader. */
  public boolean hasQuorum(ManagerGroup group) throws IOException {
    var members = allMembers(group);
    var leader = members.stream().filter(Manager::isLeader).findFirst();
    if (leader.isEmpty() || !group.isAlive()) {
      return false;
    }
    if (!leader.get().id().equals(self)) {
      return leader.get().reachability() == Reachability.REACHABLE;
    }
    long reachable =
        members.stream().filter(member -> member.reachability() == Reachability.REACHABLE).count();
    return reachable > members.size() / 2;
  }
}
