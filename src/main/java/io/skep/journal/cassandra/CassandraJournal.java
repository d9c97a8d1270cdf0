package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.PekkoPayloadCodec;
import io.skep.journal.SwarmJournal;
import io.skep.journal.WriteFencedException;
import io.skep.raft.Leadership;
import io.skep.raft.LeadershipListener;
import io.skep.raft.LeadershipNotifier;
import io.skep.raft.Managers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.stream.connectors.cassandra.javadsl.CassandraSessionRegistry;
import org.jspecify.annotations.Nullable;

/**
 * The journal of a swarm that stores its events in Cassandra. The embedded Raft journal is used
 * only to elect the leader; its only events mark the starts of terms. Thread-safe.
 */
public final class CassandraJournal implements SwarmJournal {
  /** Exceeds the driver's reconnect delay, so other managers can connect and report lost events. */
  private static final Duration LOSS_REPORT_WAIT = Duration.ofSeconds(5);

  private final ExtendedActorSystem system;
  private final CassandraConfig config;
  private final SwarmJournal elections;
  private final String node;
  private final PayloadEncryptor encryptor; // also serializes the events
  private final CommitTracker commits = new CommitTracker();
  private final LogGuard guard; // detects that Cassandra has lost events
  private final CassandraEventLog log;
  private final LeadershipNotifier leadership = new LeadershipNotifier();
  private final JournalLoop loop; // the thread that reads and writes Cassandra
  private final UUID processId = UUID.randomUUID();
  private final Leadership.Subscription electionSubscription;
  private volatile @Nullable Tables tables;
  private volatile LongConsumer latencyListener = nanos -> {};

  private CassandraJournal(
      ExtendedActorSystem system,
      CassandraConfig config,
      SwarmJournal elections,
      String node,
      PayloadCipher cipher,
      LocalTail localTail,
      InstantSource clock) {
    this.system = system;
    this.config = config;
    this.elections = elections;
    this.node = node;
    this.encryptor = new PayloadEncryptor(cipher, new PekkoPayloadCodec(system));
    this.guard = new LogGuard(commits, localTail, node);
    this.log =
        new CassandraEventLog(
            () -> Optional.ofNullable(tables), commits, guard, encryptor, config.description());
    var lossDetection = new JournalLoop.LossDetection(localTail, guard, this::lossReportWait);
    this.loop =
        new JournalLoop(this::connect, config, commits, log, lossDetection, leadership, clock);
    loop.start();
    this.electionSubscription = elections.leadership().subscribe(new ElectionListener());
  }

  /**
   * Opens the journal and starts to read the log. Returns before Cassandra has been reached.
   *
   * @param system started with {@link CassandraConfig#withPluginSettings}
   * @param elections the embedded journal that elects the leader; must be closed after this one
   * @param node this manager's name in {@link io.skep.journal.TermOpened}
   */
  public static CassandraJournal open(
      ExtendedActorSystem system,
      SwarmJournal elections,
      String node,
      PayloadCipher cipher,
      InstantSource clock) {
    var root = system.settings().config();
    var files = TailFiles.inJournal(Path.of(root.getString("skep.raft-journal.dir")));
    try {
      // The tail is a copy of the log's newest rows on this manager's disk, to detect their loss.
      var localTail = new LocalTail(files, LocalTail.Limits.of(root), clock);
      return new CassandraJournal(
          system, CassandraConfig.of(root), elections, node, cipher, localTail, clock);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Duration lossReportWait() {
    return elections.managers().members().size() > 1 ? LOSS_REPORT_WAIT : Duration.ZERO;
  }

  @Override
  public EventLog log() {
    return log;
  }

  @Override
  public PayloadCipher cipher() {
    return elections.cipher();
  }

  @Override
  public Leadership leadership() {
    return leadership;
  }

  @Override
  public Managers managers() {
    return elections.managers();
  }

  @Override
  public CompletionStage<Void> releaseDiskReserve() {
    return elections.releaseDiskReserve();
  }

  @Override
  public Optional<JournalUnavailableException> whyUnavailable() {
    return Optional.ofNullable(loop.unavailable());
  }

  /** Requires Raft leadership, and that this manager writes Cassandra's log in that term. */
  @Override
  public CompletionStage<OptionalLong> lastIndexIfLeader() {
    return managers()
        .confirmLeadership()
        .thenApply(
            confirmedTerm ->
                confirmedTerm != 0 && loop.isWriterFor(confirmedTerm)
                    ? OptionalLong.of(log.lastIndex())
                    : OptionalLong.empty());
  }

  /** Completes once the log is known to hold all acknowledged events, so entities can recover. */
  CompletableFuture<Void> whenLeading() {
    var refusal = loop.unavailable();
    return refusal == null ? loop.whenLeading() : CompletableFuture.failedFuture(refusal);
  }

  void write(Append append) {
    long startNanos = System.nanoTime();
    var _ = append.done().thenRun(() -> latencyListener.accept(System.nanoTime() - startNanos));
    loop.offer(append);
  }

  @Override
  public CompletionStage<?> removePayloads(String persistenceId, long toIndex) {
    return asLeader(() -> log.removePayloads(persistenceId, toIndex));
  }

  @Override
  public CompletionStage<?> removePayloadsAt(String persistenceId, List<Long> indexes) {
    return asLeader(() -> log.removePayloadsAt(indexes));
  }

  private CompletionStage<?> asLeader(Runnable write) {
    if (!leadership.isReady()) {
      return CompletableFuture.failedStage(new WriteFencedException(leadership.term()));
    }
    try {
      write.run();
      return CompletableFuture.completedStage(null);
    } catch (JournalUnavailableException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  @Override
  public void setLatencyListener(LongConsumer listener) {
    latencyListener = listener;
  }

  public ClusterRiskMonitor riskMonitor() {
    return ClusterRiskMonitor.get(system);
  }

  PayloadEncryptor encryptor() {
    return encryptor;
  }

  CommitTracker commits() {
    return commits;
  }

  /** Queries the per-entity tables, and translates Cassandra's errors to those of a journal. */
  <T> T queryEntities(Function<EntityTable, T> query) {
    return log.query(connected -> query.apply(connected.entities()));
  }

  @Override
  public void close() {
    electionSubscription.close();
    leadership.close();
    log.close();
    loop.close();
  }

  /** Waits for the session, which is shared with Pekko's plugin, and prepares the statements. */
  private JournalLoop.Connection connect() {
    var shared = CassandraSessionRegistry.get(system).sessionFor(CassandraConfig.PLUGIN);
    var session = await(shared.underlying().toCompletableFuture());
    var partitionSize =
        system
            .settings()
            .config()
            .getLong(CassandraConfig.PLUGIN + ".journal.target-partition-size");
    var connected = Tables.prepare(session, config.keyspace(), partitionSize);
    tables = connected;
    // "may-found" (may found a swarm) is set during swarm init, when the keyspace may be empty.
    var keyspace =
        new LogTakeover.Keyspace(
            config.keyspace(),
            system
                .settings()
                .config()
                .getBoolean(CassandraConfig.JOURNAL_PLUGIN_ID + ".may-found"));
    var logTakeover =
        new LogTakeover(connected, commits, guard, encryptor, processId, node, keyspace);
    return new JournalLoop.Connection(
        connected, logTakeover, new Committer(connected, commits, logTakeover));
  }

  private CqlSession await(CompletableFuture<CqlSession> session) {
    try {
      return session.get(config.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new DriverTimeoutException(CassandraJournalExtension.get(system).connectError());
    } catch (ExecutionException e) {
      throw e.getCause() instanceof DriverException driver
          ? driver
          : new DriverTimeoutException("no connection: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DriverTimeoutException("interrupted");
    }
  }

  /** Passes election results to the loop. The first entry of the Raft log identifies the group. */
  private final class ElectionListener implements LeadershipListener {
    @Override
    public void ready(long term) {
      var group =
          elections.log().read(0, 1).stream()
              .map(bootstrap -> bootstrap.payload() + " " + bootstrap.writtenAt())
              .findFirst()
              .orElse("");
      loop.onElected(new Election(group, term));
    }

    @Override
    public void lost(long term) {
      loop.onDeposed();
    }
  }
}
