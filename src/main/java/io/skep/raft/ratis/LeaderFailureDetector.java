package io.skep.raft.ratis;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.NetUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the Raft leader's process has died, without waiting for an election timeout.
 *
 * <p>When a process is killed, the kernel closes its connections and its port. A follower that sees
 * both sends a probe to the other members. If a majority sees the same and has no newer log, the
 * follower becomes a candidate. This is like Ratis's pre-vote, which instead asks whether the
 * others have not heard from the leader for an election timeout.
 *
 * <p>The detector does not react if a leader has only lost a connection, renews its certificate or
 * hangs, because its port is still open. It also does not react if the leader's host is down,
 * because connection attempts are not refused then. In these cases the normal election timeout
 * applies.
 */
public final class LeaderFailureDetector implements LeaderConnections.Handler {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);

  /** A group id that does not exist, which distinguishes a probe from Ratis's own pre-votes. */
  private static final ByteString PROBE_GROUP_ID =
      ByteString.copyFrom(new byte[] {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1});

  /** The delay between the candidacies of two members, so that they do not split the votes. */
  private static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /** Polled, as a dying process closes its sockets one by one, and others may notice it later. */
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A count, not a deadline, because a busy host can stall for longer than all attempts take. */
  private static final int MAX_ATTEMPTS = 10;

  private static final long PROBE_TIMEOUT_MILLIS = 200;
  private static final int CONNECT_TIMEOUT_MILLIS = 100;

  private final RaftServer server;
  private final RaftGroupId group;
  private final LeaderConnections connections;

  public LeaderFailureDetector(
      RaftServer server, RaftGroupId group, LeaderConnections connections) {
    this.server = server;
    this.group = group;
    this.connections = connections;
  }

  @Override
  public void onLeaderDisconnected() {
    Thread.startVirtualThread(this::checkLeader);
  }

  /** The leader that this member follows, with its term and the members. */
  private record LeaderView(long term, RaftPeer leader, Collection<RaftPeer> members) {}

  /** Returns null unless this member follows a known leader in a stable configuration. */
  private @Nullable LeaderView currentView() throws IOException {
    var division = server.getDivision(group);
    var info = division.getInfo();
    var leader = info.getLeaderId();
    var members = division.getRaftConf();
    var peer = leader == null ? null : members.getPeer(leader);
    // During a membership change two majorities are needed; this is left to the election timeout.
    return peer != null && info.isFollower() && members.getPreviousPeers().isEmpty()
        ? new LeaderView(info.getCurrentTerm(), peer, members.getCurrentPeers())
        : null;
  }

  private void checkLeader() {
    try {
      var view = currentView();
      if (view == null) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(
          STAGGER_NANOS * candidacyRank(ids(view), id(view.leader()), id(server.getId())));
      for (int attempt = 0; attempt < MAX_ATTEMPTS && view.equals(currentView()); attempt++) {
        if (isGone(view.leader()) && isConfirmedByMajority(view)) {
          if (startElection(view)) {
            LOG.info(
                "the leader {} has failed: {} becomes a candidate",
                view.leader().getId(),
                server.getId());
          }
          return;
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.debug("could not check the leader; waiting for the election timeout", e);
    }
  }

  private static List<String> ids(LeaderView view) {
    return view.members().stream().map(peer -> id(peer.getId())).toList();
  }

  private static String id(RaftPeer peer) {
    return id(peer.getId());
  }

  private static String id(RaftPeerId id) {
    return id.toString();
  }

  /** This member's position, from 0, among the non-leaders by id: the order of candidacies. */
  static int candidacyRank(Collection<String> members, String leader, String self) {
    return (int)
        members.stream().filter(each -> !each.equals(leader) && each.compareTo(self) < 0).count();
  }

  /** Whether the leader's port refuses connections and no connection from it is open. */
  private boolean isGone(RaftPeer leader) {
    if (connections.isOpenFrom(leader.getId())) {
      return false;
    }
    try (var socket = new Socket()) {
      socket.connect(NetUtils.createSocketAddr(leader.getAddress()), CONNECT_TIMEOUT_MILLIS);
      return false;
    } catch (ConnectException refused) {
      return true;
    } catch (IOException | RuntimeException unknown) {
      return false;
    }
  }

  private boolean isConfirmedByMajority(LeaderView view) {
    int needed = view.members().size() / 2; // a majority together with this member
    var others =
        view.members().stream()
            .filter(peer -> !peer.getId().equals(server.getId()) && !peer.equals(view.leader()))
            .toList();
    var lastEntry = lastLogEntry();
    if (lastEntry == null || others.size() < needed) {
      return false;
    }
    var confirmations = new CountDownLatch(needed);
    others.forEach(
        other -> Thread.startVirtualThread(() -> sendProbe(view, lastEntry, other, confirmations)));
    try {
      return confirmations.await(PROBE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void sendProbe(
      LeaderView view, TermIndex lastEntry, RaftPeer other, CountDownLatch confirmations) {
    var probe =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(server.getId().toByteString())
                    .setReplyId(other.getId().toByteString())
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(PROBE_GROUP_ID)))
            .setCandidateTerm(view.term())
            .setCandidateLastEntry(lastEntry.toProto())
            .setPreVote(true)
            .build();
    try {
      if (server.getServerRpc().requestVote(probe).getServerReply().getSuccess()) {
        confirmations.countDown();
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("{} did not tell whether the leader has failed", other.getId(), e);
    }
  }

  @Override
  public boolean isProbe(RequestVoteRequestProto request) {
    return request.getServerRequest().getRaftGroupId().getId().equals(PROBE_GROUP_ID);
  }

  @Override
  public @Nullable RequestVoteReplyProto answerProbe(RequestVoteRequestProto request) {
    try {
      var view = currentView();
      var lastEntry = lastLogEntry();
      boolean agrees =
          view != null
              && lastEntry != null
              && view.term() == request.getCandidateTerm()
              && lastEntry.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) <= 0
              && isGone(view.leader());
      return JointElections.voteReply(request, agrees);
    } catch (IOException | RuntimeException e) {
      LOG.debug("could not check whether the leader has failed", e);
      return null;
    }
  }

  private @Nullable TermIndex lastLogEntry() {
    try {
      return server.getDivision(group).getRaftLog().getLastEntryTermIndex();
    } catch (IOException notStarted) {
      return null;
    }
  }

  /** Starts an election by faking a leadership transfer from the failed leader to this member. */
  private boolean startElection(LeaderView view) throws IOException {
    var lastEntry = lastLogEntry();
    if (lastEntry == null) {
      return false;
    }
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(view.leader().getId().toByteString())
                    .setReplyId(server.getId().toByteString())
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
            .setLeaderLastEntry(lastEntry.toProto())
            .build();
    return server.startLeaderElection(request).getServerReply().getSuccess();
  }
}
