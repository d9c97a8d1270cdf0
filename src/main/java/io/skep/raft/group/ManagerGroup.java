package io.skep.raft.group;

import io.skep.raft.GroupConfig;
import io.skep.raft.ratis.JoiningMember;
import io.skep.raft.ratis.LeaderConnections;
import io.skep.raft.ratis.LeaderFailureDetector;
import io.skep.raft.ratis.LogCorruptException;
import io.skep.raft.ratis.PeerAddresses;
import io.skep.raft.ratis.PeerConnections;
import io.skep.raft.ratis.PeerRpc;
import io.skep.raft.ratis.QuorumCheck;
import io.skep.raft.ratis.RaftMetadataFiles;
import io.skep.raft.ratis.RequestGuard;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This manager's member of the Raft group: a wrapper around the Ratis server.
 *
 * <p>Entries are submitted within this process, without a Ratis client. An instance is used from
 * {@link #start} to {@link #close} and never restarted; after a disk error a new one is created.
 */
public final class ManagerGroup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerGroup.class);
  private static final long PURGE_TIMEOUT_MILLIS = 10_000;

  private final RaftServer server;
  private final RaftGroupId group;
  private final RemoteChange remoteChange;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong lastCallId = new AtomicLong();
  private final PeerConnections peerConnections;
  private final PeerAddresses addresses;
  private final RaftMetadataFiles metadataFiles;
  private final PeerRpc.Appenders appenders;
  private final QuorumCheck quorumCheck;

  private ManagerGroup(
      RaftServer server,
      RaftGroupId group,
      RemoteChange remoteChange,
      RaftMetadataFiles metadataFiles,
      PeerConnections peerConnections,
      PeerRpc.Appenders appenders,
      QuorumCheck quorumCheck) {
    this.server = server;
    this.group = group;
    this.remoteChange = remoteChange;
    this.peerConnections = peerConnections;
    this.addresses = new PeerAddresses(server);
    this.metadataFiles = metadataFiles;
    this.appenders = appenders;
    this.quorumCheck = quorumCheck;
  }

  /** Starts this member. A damaged log causes {@link LogCorruptException} and is not changed. */
  public static ManagerGroup start(
      GroupConfig config, StateMachine machine, StateMachineProgress progress, RequestGuard guard)
      throws IOException {
    var storage = GroupStorage.prepare(config, progress);
    var id = RaftGroupId.valueOf(config.group());
    var properties = RaftSettings.of(config, storage.isSoleMember(config));
    var leaderConnections = new LeaderConnections();
    var joining = new JoiningMember(); // may vote, but not campaign, until it is added
    var parameters = RaftSettings.parameters(config, leaderConnections, guard, joining);
    var appenders = PeerRpc.Appenders.of(parameters);
    var initialPeers =
        config.start() == GroupConfig.Start.JOIN
            ? List.<RaftPeer>of()
            : List.of(peer(config.self(), config.advertisedAddress()));
    var server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(config.self()))
            .setStateMachine(machine)
            .setGroup(RaftGroup.valueOf(id, initialPeers))
            .setProperties(properties)
            .setParameters(parameters)
            .setOption(
                storage.isInitialized()
                    ? RaftStorage.StartupOption.RECOVER
                    : RaftStorage.StartupOption.FORMAT)
            .build();
    try {
      joining.setMember(server.getDivision(id));
      start(server);
      joining.startIfAdded();
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    leaderConnections.setHandler(new LeaderFailureDetector(server, id, leaderConnections));
    var metadataFiles = new RaftMetadataFiles(config.groupDir().resolve("current"));
    var quorumCheck = new QuorumCheck(server.getDivision(id), appenders.byFollower());
    appenders.setQuorumCheck(quorumCheck);
    var remote = new RemoteChange(properties, parameters, id);
    return new ManagerGroup(
        server,
        id,
        remote,
        metadataFiles,
        new PeerConnections(server, leaderConnections),
        appenders,
        quorumCheck);
  }

  /** Starts the server. Throws if the port cannot be opened, where Ratis would exit the JVM. */
  private static void start(RaftServer server) throws IOException {
    var handler = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit(); // its first call also replaces the default handler
    Thread.setDefaultUncaughtExceptionHandler(handler);
    try {
      server.start();
    } catch (ExitUtils.ExitException e) {
      throw new IOException("cannot open the port for Raft: " + e.getCause(), e);
    }
  }

  /**
   * The index of the last applied entry, the index up to which the log may have been purged, and
   * the latest term that this process has seen. Each is -1 if there is none.
   */
  public record StateMachineProgress(long applied, long checkpoint, long term) {}

  /**
   * Submits an entry, which is not copied and must not be changed afterwards. If the reply contains
   * an exception, the entry may still have been committed.
   */
  public CompletableFuture<RaftClientReply> submit(byte[] entry) {
    var request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(server.getId())
            .setGroupId(group)
            .setCallId(lastCallId.incrementAndGet())
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      // Call the division directly: the server would pass the request to another thread and wait.
      return ((RaftClientAsynchronousProtocol) server.getDivision(group))
          .submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Makes Ratis purge the log up to the index of the latest checkpoint (Raft snapshot). */
  public CompletableFuture<RaftClientReply> purgeLog() {
    var request =
        SnapshotManagementRequest.newCreate(
            clientId, server.getId(), group, lastCallId.incrementAndGet(), PURGE_TIMEOUT_MILLIS, 1);
    return server.snapshotManagementAsync(request);
  }

  /** Whether this member is the leader and has applied all entries of earlier terms. */
  public boolean isLeaderReady() {
    try {
      var info = server.getDivision(group).getInfo();
      return info.isAlive() && info.isLeaderReady();
    } catch (IOException notStarted) {
      return false;
    }
  }

  /** Returns the term if a majority confirms this member as the leader, otherwise 0. */
  CompletableFuture<Long> confirmLeadership() {
    return quorumCheck.confirm();
  }

  public long currentTerm() throws IOException {
    return server.getDivision(group).getInfo().getCurrentTerm();
  }

  /** Like {@link #currentTerm}, but returns -1 if the member has stopped. */
  public long termIfRunning() {
    try {
      return currentTerm();
    } catch (IOException e) {
      LOG.debug("{} has stopped and cannot tell its term", server.getId(), e);
      return -1;
    }
  }

  /** Whether the member is running. It stops itself if its disk or its state machine fails. */
  public boolean isAlive() {
    try {
      return server.getLifeCycleState().isRunning()
          && server.getDivision(group).getInfo().isAlive();
    } catch (IOException notStarted) {
      return false;
    }
  }

  /** Whether this member was removed from the group; false if that is not known yet. */
  public boolean isRemoved() {
    try {
      var members = peers();
      return !members.isEmpty()
          && members.stream().noneMatch(one -> one.getId().equals(server.getId()));
    } catch (IOException notStarted) {
      return false;
    }
  }

  /** The members in the latest configuration in this member's log. */
  public Collection<RaftPeer> peers() throws IOException {
    return server.getDivision(group).getRaftConf().getCurrentPeers();
  }

  /** Connects to the other members in the background, so that an election need not wait. */
  public void keepConnected() {
    try {
      peerConnections.pingIfDue(peers());
    } catch (IOException notStarted) {
      LOG.trace("no members yet", notStarted);
    }
  }

  /** Whether this member has led any followers, which may need the commit index. */
  public boolean hasFollowers() {
    return !appenders.isEmpty();
  }

  /** As leader, sends the commit index to followers that lack it; false if there are none. */
  public boolean sendCommitIndex() {
    return appenders.sendCommitIndex();
  }

  /** Sends one follower everything that is committed, without the batching delay. */
  public void sendCommittedNow(String follower) {
    appenders.sendCommittedNow(follower);
  }

  /** As leader, stops sending to removed members, and aborts adding unresponsive ones. */
  public void checkAppenders() {
    appenders.stopRemovedMembers();
    appenders.checkJoiningMembers();
  }

  /** Applies the members' addresses from the latest configuration. Can be called often. */
  public void updateAddresses() {
    try {
      addresses.update(peers());
    } catch (IOException notStarted) {
      LOG.trace("no members yet", notStarted);
    }
  }

  /** Overrides a member's address locally. Takes effect in {@link #updateAddresses}. */
  void redirect(String id, String address) {
    try {
      peers().stream()
          .filter(one -> one.getId().toString().equals(id))
          .forEach(one -> addresses.redirect(one, address));
    } catch (IOException notStarted) {
      LOG.trace("no members yet", notStarted);
    }
  }

  /** Backs up Ratis's metadata files, which a full disk can corrupt. Can be called often. */
  public void backUpMetadata() {
    metadataFiles.backUp();
  }

  /** Whether the latest configuration in this member's log is committed. */
  boolean isConfigurationCommitted() throws IOException {
    var division = server.getDivision(group);
    var configuration = division.getRaftConf();
    return configuration.getPreviousPeers().isEmpty()
        && division.getRaftLog().getLastCommittedIndex() >= configuration.getLogEntryIndex();
  }

  public DivisionInfo info() throws IOException {
    return server.getDivision(group).getInfo();
  }

  /** Changes the members if they are still those in {@code from}. The reply may hold an error. */
  CompletableFuture<RaftClientReply> changeMembers(
      Collection<RaftPeer> from, Collection<RaftPeer> to) {
    var arguments = RemoteChange.arguments(from, to);
    var request =
        new SetConfigurationRequest(
            clientId, server.getId(), group, lastCallId.incrementAndGet(), arguments);
    try {
      return server.setConfigurationAsync(request);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Like {@link #changeMembers}, but sends the request to the leader and waits for the reply. */
  RaftClientReply changeMembersVia(
      RaftPeer leader, Collection<RaftPeer> from, Collection<RaftPeer> to) throws IOException {
    return remoteChange.change(leader, from, to);
  }

  /** Transfers leadership. With a null target, steps down so that any member can be elected. */
  CompletableFuture<RaftClientReply> transferLeadership(@Nullable String to, long timeoutMillis) {
    var next = to == null ? null : RaftPeerId.valueOf(to);
    var request =
        new TransferLeadershipRequest(
            clientId, server.getId(), group, lastCallId.incrementAndGet(), next, timeoutMillis);
    try {
      return server.transferLeadershipAsync(request);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  static RaftPeer peer(String id, String address) {
    return RaftPeer.newBuilder().setId(id).setAddress(address).build();
  }
}
