package io.skep.raft.ratis;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.ProtoUtils;

/**
 * The rules that let a Raft group elect a leader while one member is added or removed.
 *
 * <p>Ratis then requires a majority of the old members and one of the new, but the member that
 * joins or leaves may refuse to vote. With a difference of one member, any majority of the old
 * overlaps any of the new. A majority of the others is therefore enough, as in Raft's single-server
 * change. {@code oldMembers} is empty unless a change is in progress.
 */
record JointConsensus(Set<RaftPeerId> oldMembers, Set<RaftPeerId> newMembers) {
  static JointConsensus of(RaftConfiguration members) {
    return new JointConsensus(ids(members.getPreviousPeers()), ids(members.getCurrentPeers()));
  }

  static JointConsensus of(RaftConfigurationProto entry) {
    return new JointConsensus(
        ids(ProtoUtils.toRaftPeers(entry.getOldPeersList())),
        ids(ProtoUtils.toRaftPeers(entry.getPeersList())));
  }

  private static Set<RaftPeerId> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(RaftPeer::getId).collect(Collectors.toSet());
  }

  /** Whether the member is the only one that joins or leaves, so that its vote is not needed. */
  boolean changesOnly(RaftPeerId member) {
    var changed = new HashSet<>(oldMembers);
    changed.addAll(newMembers);
    changed.removeIf(one -> oldMembers.contains(one) && newMembers.contains(one));
    return !oldMembers.isEmpty() && changed.equals(Set.of(member));
  }

  /**
   * Whether the member must not get the joint configuration entry yet. A leaving member stops
   * voting when it has the entry, and the others need its vote until a majority of them has the
   * entry too.
   */
  boolean isTooEarlyFor(RaftPeerId member, Predicate<RaftPeerId> hasStored) {
    return changesOnly(member)
        && oldMembers.contains(member)
        && newMembers.stream().filter(hasStored).count() <= newMembers.size() / 2;
  }
}
