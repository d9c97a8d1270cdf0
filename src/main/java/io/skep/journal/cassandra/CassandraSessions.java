package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.connectors.cassandra.CqlSessionProvider;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * Creates Cassandra sessions with the settings of {@code skep.cassandra}. It is the session
 * provider of pekko-persistence-cassandra, so that plugin and Skep's event journal share a session.
 */
public final class CassandraSessions implements CqlSessionProvider {
  private static final long RETRY_MILLIS = 1_000;

  private final CassandraConfig config;
  private final boolean isNewSwarm;
  private final ActorSystem system;
  private final Consumer<String> onFailure;
  private final ClusterRiskMonitor riskMonitor; // warns of unsafe Cassandra setups

  /** Called by Pekko's plugin for each session. */
  public CassandraSessions(ActorSystem system, Config plugin) {
    this.system = system;
    this.riskMonitor = ClusterRiskMonitor.get(system);
    this.onFailure = CassandraJournalExtension.get(system)::setConnectError;
    this.config = CassandraConfig.of(system.settings().config());
    // "may-found" (as in founding) is on if a new swarm may be created in an empty keyspace.
    this.isNewSwarm =
        system.settings().config().getBoolean(CassandraConfig.JOURNAL_PLUGIN_ID + ".may-found");
  }

  @Override
  public Future<CqlSession> connect(ExecutionContext executor) {
    var connected = new CompletableFuture<CqlSession>();
    connectWithRetry(connected);
    return FutureConverters.asScala(connected);
  }

  /** Connects, retrying until it succeeds. The driver's own retries would not report the errors. */
  private void connectWithRetry(CompletableFuture<CqlSession> connected) {
    CompletionStage<CqlSession> attempt;
    try {
      attempt = connect(config, isNewSwarm, config.requireSync(), this::startRiskMonitor);
    } catch (IOException | RuntimeException e) {
      attempt = CompletableFuture.failedFuture(e);
    }
    var _ =
        attempt.whenComplete(
            (session, error) -> {
              if (error == null) {
                connected.complete(session);
              } else {
                scheduleRetry(connected, error);
              }
            });
  }

  /** For a new swarm, also checks now, so that risks are known when {@code swarm init} returns. */
  private void startRiskMonitor(ClusterInspector inspector) {
    riskMonitor.start(inspector);
    if (isNewSwarm) {
      var _ = riskMonitor.check();
    }
  }

  private void scheduleRetry(CompletableFuture<CqlSession> connected, Throwable error) {
    onFailure.accept(rootMessage(error));
    if (system.whenTerminated().isCompleted()) {
      connected.completeExceptionally(error);
    } else {
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> connectWithRetry(connected));
    }
  }

  /** The error of the first node that was contacted, without wrapping exceptions. */
  public static String rootMessage(Throwable error) {
    var root = error;
    for (var next = error; next != null; next = next.getCause()) {
      root = next;
      if (next instanceof AllNodesFailedException all && !all.getAllErrors().isEmpty()) {
        return rootMessage(all.getAllErrors().values().iterator().next().getFirst());
      }
    }
    return root instanceof ClosedChannelException
        ? "no connection" // the connection was refused; the driver has no message
        : Objects.requireNonNullElse(root.getMessage(), root.toString());
  }

  /** Creates the journal's tables only for a new swarm, as an existing one must have them. */
  static CompletionStage<CqlSession> connect(CassandraConfig config, boolean isNewSwarm)
      throws IOException {
    // For an existing swarm, accept a cluster that does not fsync, so events can be copied out.
    return connect(config, isNewSwarm, isNewSwarm && config.requireSync(), inspector -> {});
  }

  private static CompletionStage<CqlSession> connect(
      CassandraConfig config,
      boolean isNewSwarm,
      boolean requireSync,
      Consumer<ClusterInspector> onConnected)
      throws IOException {
    var tls = tls(config);
    var outages = new NodeOutages(tls);
    return open(config, tls, outages)
        .thenApplyAsync(
            session -> {
              try {
                var inspector = new ClusterInspector(session, config, outages);
                if (requireSync) {
                  inspector.commitLogSyncProblem().ifPresent(CassandraSessions::refuse);
                }
                if (isNewSwarm && config.createSchema()) {
                  Schema.create(session, config, Schema.JOURNAL_SCRIPT)
                      .toCompletableFuture()
                      .join();
                }
                onConnected.accept(inspector);
                return session;
              } catch (RuntimeException e) {
                session.closeAsync();
                throw e;
              }
            },
            Thread.ofVirtual().name("cassandra-connect")::start);
  }

  private static void refuse(String reason) {
    throw new IllegalStateException("refused by skep.cassandra.require-sync: " + reason);
  }

  /** Opens a session for non-journal tables, and creates none. Throws on unreadable TLS files. */
  public static CompletionStage<CqlSession> open(CassandraConfig config) throws IOException {
    var tls = tls(config);
    return open(config, tls, new NodeOutages(tls));
  }

  /** The statements of a CQL script resource, with the configured keyspace and replication. */
  public static List<String> statements(CassandraConfig config, String script) {
    return Schema.statements(config, script);
  }

  private static CompletionStage<CqlSession> open(
      CassandraConfig config, Optional<NodeTls> tls, NodeOutages outages) {
    var environment = System.getenv();
    var builder =
        CqlSession.builder()
            .withConfigLoader(DriverSettings.of(config))
            .addNodeStateListener(outages);
    if (CassandraCredentials.isConfigured(config.credentialsFile(), environment)) {
      builder.withAuthProvider(new CassandraCredentials(config.credentialsFile(), environment));
    }
    tls.ifPresent(builder::withSslEngineFactory);
    return builder.buildAsync();
  }

  private static Optional<NodeTls> tls(CassandraConfig config) throws IOException {
    return config.tls().isPresent()
        ? Optional.of(new NodeTls(config.tls().get(), config.contactPoints()))
        : Optional.empty();
  }
}
