package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.PekkoPayloads;
import io.skep.journal.SwarmJournal;
import io.skep.journal.WriteFencedException;
import io.skep.raft.Leadership;
import io.skep.raft.LeadershipListener;
import io.skep.raft.LeadershipSignals;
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
 * The journal of a swarm that stores its events in Cassandra.
 *
 * <p>The embedded Raft journal is used in addition, but only to elect the leader; it contains no
 * events except the opened terms. Thread-safe.
 */
public final class CassandraJournal implements SwarmJournal {
  /** Longer than the driver's reconnect delay, so other managers can connect and report losses. */
  private static final Duration HEARING = Duration.ofSeconds(5);

  private final ExtendedActorSystem system;
  private final CassandraConfig config;
  private final SwarmJournal elections;
  private final String node;
  private final Sealing sealing;
  private final LogTail tail = new LogTail();
  private final LogGuard guard;
  private final CassandraEventLog log;
  private final LeadershipSignals leadership = new LeadershipSignals();
  private final JournalLoop loop;
  private final UUID process = UUID.randomUUID();
  private final Leadership.Subscription candidate;
  private volatile @Nullable Tables tables;
  private volatile LongConsumer taken = nanos -> {};

  private CassandraJournal(
      ExtendedActorSystem system,
      CassandraConfig config,
      SwarmJournal elections,
      String node,
      PayloadCipher cipher,
      LocalTail local,
      InstantSource clock) {
    this.system = system;
    this.config = config;
    this.elections = elections;
    this.node = node;
    this.sealing = new Sealing(cipher, new PekkoPayloads(system));
    this.guard = new LogGuard(tail, local, node);
    this.log =
        new CassandraEventLog(
            () -> Optional.ofNullable(tables), tail, guard, sealing, config.place());
    var witness = new JournalLoop.Witness(local, guard, this::hearing);
    this.loop = new JournalLoop(this::connect, config, tail, log, witness, leadership, clock);
    loop.start();
    this.candidate = elections.leadership().subscribe(new Candidate());
  }

  /**
   * Opens the journal and starts to read the log. Returns before Cassandra has been reached.
   *
   * @param system started with {@link CassandraConfig#over}
   * @param elections the embedded journal that elects the leader; must be closed after this one
   * @param node this manager's name in {@link io.skep.journal.TermOpened}
   * @param cipher encrypts payloads with the swarm's key
   */
  public static CassandraJournal open(
      ExtendedActorSystem system,
      SwarmJournal elections,
      String node,
      PayloadCipher cipher,
      InstantSource clock) {
    var all = system.settings().config();
    var files = TailFiles.in(Path.of(all.getString("skep.raft-journal.dir")));
    try {
      var local = new LocalTail(files, LocalTail.Limits.of(all), clock);
      return new CassandraJournal(
          system, CassandraConfig.of(all), elections, node, cipher, local, clock);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** How long a new leader waits after an outage for other managers to report lost events. */
  private Duration hearing() {
    return elections.managers().members().size() > 1 ? HEARING : Duration.ZERO;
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
  public CompletionStage<Void> makeRoom() {
    return elections.makeRoom();
  }

  @Override
  public Optional<JournalUnavailableException> unavailable() {
    return Optional.ofNullable(loop.unavailable());
  }

  /** Requires both Raft leadership and a takeover of the log in Cassandra for the same election. */
  @Override
  public CompletionStage<OptionalLong> lengthIfLeading() {
    return managers()
        .confirm()
        .thenApply(
            led ->
                led != 0 && loop.writesFor(led)
                    ? OptionalLong.of(log.lastIndex())
                    : OptionalLong.empty());
  }

  /**
   * Completes when entities can recover, because all acknowledged events are known to be in the
   * log.
   */
  CompletableFuture<Void> led() {
    var refusal = loop.unavailable();
    return refusal == null ? loop.led() : CompletableFuture.failedFuture(refusal);
  }

  void write(Append append) {
    long offered = System.nanoTime();
    var _ = append.done().thenRun(() -> taken.accept(System.nanoTime() - offered));
    loop.offer(append);
  }

  @Override
  public CompletionStage<?> empty(String persistenceId, long toIndex) {
    return asLeader(() -> log.empty(persistenceId, toIndex));
  }

  @Override
  public CompletionStage<?> emptyEach(String persistenceId, List<Long> indexes) {
    return asLeader(() -> log.emptyEach(indexes));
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
  public void measure(LongConsumer listener) {
    taken = listener;
  }

  /** Returns the monitor for risky settings and failed nodes of the Cassandra cluster. */
  public ClusterWatch cluster() {
    return ClusterWatch.get(system);
  }

  Sealing sealing() {
    return sealing;
  }

  LogTail tail() {
    return tail;
  }

  /** Queries the per-entity tables, and translates Cassandra's errors to those of a journal. */
  <T> T entities(Function<EntityTable, T> question) {
    return log.ask(open -> question.apply(open.entities()));
  }

  @Override
  public void close() {
    candidate.close();
    leadership.close();
    log.close();
    loop.close();
  }

  /** Waits for the session, which is shared with Pekko's plugin, and prepares the statements. */
  private JournalLoop.Connection connect() {
    var shared = CassandraSessionRegistry.get(system).sessionFor(CassandraConfig.PLUGIN);
    var session = await(shared.underlying().toCompletableFuture());
    var size =
        system
            .settings()
            .config()
            .getLong(CassandraConfig.PLUGIN + ".journal.target-partition-size");
    var open = Tables.on(session, config.keyspace(), size);
    tables = open;
    var home =
        new LogTakeover.Home(
            config.keyspace(),
            system.settings().config().getBoolean(CassandraConfig.JOURNAL + ".may-found"));
    var logTakeover = new LogTakeover(open, tail, guard, sealing, process, node, home);
    return new JournalLoop.Connection(open, logTakeover, new Committer(open, tail, logTakeover));
  }

  private CqlSession await(CompletableFuture<CqlSession> session) {
    try {
      return session.get(config.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new DriverTimeoutException(CassandraJournalExtension.get(system).notConnected());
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
  private final class Candidate implements LeadershipListener {
    @Override
    public void ready(long term) {
      var group =
          elections.log().read(0, 1).stream()
              .map(bootstrap -> bootstrap.payload() + " " + bootstrap.writtenAt())
              .findFirst()
              .orElse("");
      loop.elected(new Election(group, term));
    }

    @Override
    public void lost(long term) {
      loop.deposed();
    }
  }
}
