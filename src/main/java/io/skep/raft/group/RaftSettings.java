package io.skep.raft.group;

import io.skep.raft.GroupConfig;
import io.skep.raft.ratis.JoiningMember;
import io.skep.raft.ratis.LeaderConnections;
import io.skep.raft.ratis.PeerRpc;
import io.skep.raft.ratis.PeerTls;
import io.skep.raft.ratis.RequestGuard;
import io.skep.raft.ratis.SingleMemberRpc;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Translates a {@link GroupConfig} to Ratis's properties. Log entries are always fsynced. */
final class RaftSettings {
  private static final SizeInBytes MAX_MESSAGE_SIZE = SizeInBytes.valueOf("40MB");
  private static final long PURGE_PRESERVED_ENTRIES = 0;
  private static final long MAX_JVM_PAUSE_DAYS = 365;
  private static final long STAGING_TIMEOUT_SECONDS = 10;
  private static final int WORKER_THREADS = 2;

  /**
   * How many election timeouts a leader that has lost its majority waits before it becomes a
   * candidate again. With Ratis's default of ten seconds, there would be no leader for that long if
   * this member was merely slow and is the only one with the latest entry. Ratis also uses this
   * time as the length of a JVM pause after which a leader steps down.
   */
  private static final int STEP_DOWN_TIMEOUTS = 2;

  private static final long MIN_STEP_DOWN_MILLIS = 900;

  /** Like {@link #STEP_DOWN_TIMEOUTS}; longer for a sole member, as no other could take over. */
  private static final int SOLE_STEP_DOWN_TIMEOUTS = 4;

  private static final long MIN_SOLE_STEP_DOWN_MILLIS = 3_000;

  /** Caps the first election timeout. Safe: others refuse the pre-vote if there is a leader. */
  private static final long FIRST_ELECTION_MILLIS = 300;

  /**
   * A leader's reconnect policy, as pairs of delay and attempts. By default Ratis waits one second
   * after ten attempts and five after thirty, so a restarted member would hear from its leader too
   * late and start an election.
   */
  private static final String RETRY_POLICY = "1ms,10, 100ms,600, 250ms,2000000000";

  private RaftSettings() {}

  static RaftProperties of(GroupConfig config, boolean isSoleMember) {
    var properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(config.dir().toFile()));
    RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.valueOf(0));
    configureLog(properties, config);
    configureElections(properties, config, isSoleMember);
    configureTransport(properties, config);
    return properties;
  }

  private static void configureLog(RaftProperties properties, GroupConfig config) {
    var entry = SizeInBytes.valueOf(config.entryBytes());
    RaftServerConfigKeys.Log.setSegmentSizeMax(
        properties, SizeInBytes.valueOf(config.segmentBytes()));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(config.segmentBytes()));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entry);
    // By default Ratis waits for a millisecond between two messages to a follower, which would
    // delay each write.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, RETRY_POLICY);
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(config.entryBytes() + (1 << 20)));
    // A follower appends on the thread that has received the entries.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // Otherwise Ratis would write another log entry after each commit to inform the followers,
    // which costs every member a second fsync. A heartbeat informs them instead.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.setCorruptionPolicy(properties, CorruptionPolicy.EXCEPTION);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, PURGE_PRESERVED_ENTRIES);
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    // The state machine creates its checkpoints itself and reports when one is complete.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
  }

  private static void configureElections(
      RaftProperties properties, GroupConfig config, boolean isSoleMember) {
    var minTimeout =
        TimeDuration.valueOf(config.electionTimeout().toMillis(), TimeUnit.MILLISECONDS);
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, minTimeout);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, minTimeout.multiply(2));
    // Ratis would stop a member that was suspended for too long; it should continue as a follower.
    RaftServerConfigKeys.setCloseThreshold(
        properties, TimeDuration.valueOf(MAX_JVM_PAUSE_DAYS, TimeUnit.DAYS));
    // This threshold is also the interval at which Ratis wakes up to measure JVM pauses.
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(500));
    // Add the maximum election timeout, because Ratis counts a new member as silent for that long
    // already when it is added.
    RaftServerConfigKeys.setStagingTimeout(
        properties, minTimeout.multiply(2).add(STAGING_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    long timeout = config.electionTimeout().toMillis();
    // A sole member need not wait to hear from another leader.
    var firstTimeout = millis(isSoleMember ? 10 : Math.min(timeout, FIRST_ELECTION_MILLIS));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, firstTimeout);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, firstTimeout.multiply(2));
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties,
        millis(
            isSoleMember
                ? Math.max(MIN_SOLE_STEP_DOWN_MILLIS, timeout * SOLE_STEP_DOWN_TIMEOUTS)
                : Math.max(MIN_STEP_DOWN_MILLIS, timeout * STEP_DOWN_TIMEOUTS)));
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }

  private static void configureTransport(RaftProperties properties, GroupConfig config) {
    if (config.listen().isEmpty()) {
      RaftConfigKeys.Rpc.setType(properties, SingleMemberRpc.TYPE);
      return;
    }
    var bind = config.listen().get().bind();
    RaftConfigKeys.Rpc.setType(properties, PeerRpc.TYPE);
    GrpcConfigKeys.Server.setHost(properties, bind.getAddress().getHostAddress());
    GrpcConfigKeys.Server.setPort(properties, bind.getPort());
    GrpcConfigKeys.Server.setBossGroupSize(properties, 1);
    GrpcConfigKeys.Server.setWorkerGroupSize(properties, WORKER_THREADS);
    GrpcConfigKeys.Client.setWorkerGroupSize(properties, WORKER_THREADS);
    GrpcConfigKeys.Server.setStubPoolSize(properties, 1);
    GrpcConfigKeys.setMessageSizeMax(properties, MAX_MESSAGE_SIZE);
  }

  /** Returns Ratis's non-text settings: TLS, and the given gRPC interceptors for the Raft port. */
  static Parameters parameters(
      GroupConfig config,
      LeaderConnections leaderConnections,
      RequestGuard guard,
      JoiningMember joining) {
    var parameters = new Parameters();
    config
        .listen()
        .ifPresent(
            listen ->
                PeerTls.configure(
                    parameters,
                    config.self(),
                    listen.security(),
                    leaderConnections,
                    guard,
                    joining));
    return parameters;
  }
}
