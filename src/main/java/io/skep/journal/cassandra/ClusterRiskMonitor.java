package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each new risk to the journal's Cassandra cluster. Checks when the journal connects and then
 * once a minute, because nodes may restart with other settings. Thread-safe.
 */
public final class ClusterRiskMonitor implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRiskMonitor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
  private static final AbstractExtensionId<ClusterRiskMonitor> ID =
      new AbstractExtensionId<>() {
        @Override
        public ClusterRiskMonitor createExtension(ExtendedActorSystem system) {
          return new ClusterRiskMonitor();
        }
      };

  private volatile @Nullable ClusterInspector inspector;
  private volatile List<ClusterRisk> knownRisks = List.of();

  private ClusterRiskMonitor() {}

  /** Returns the actor system's monitor, which reports no risks unless Cassandra is in use. */
  public static ClusterRiskMonitor get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** The risks that the last check found; does not block. */
  public List<ClusterRisk> knownRisks() {
    return knownRisks;
  }

  /** Checks now, which takes seconds if nodes are down; empty if Cassandra does not respond. */
  public Optional<List<ClusterRisk>> check() {
    var current = inspector;
    if (current == null) {
      return Optional.empty();
    }
    try {
      var risks = current.risks();
      remember(risks);
      return Optional.of(risks);
    } catch (DriverException | IllegalStateException e) {
      // The journal itself reports outages. A closed session throws IllegalStateException.
      LOG.debug("Cassandra does not describe itself", e);
      return Optional.empty();
    }
  }

  /** Starts checking in the background, until the session is closed. */
  void start(ClusterInspector connected) {
    inspector = connected;
    var thread = Thread.ofVirtual().name("cassandra-watch").start(this::checkPeriodically);
    var _ = connected.session().closeFuture().thenRun(thread::interrupt);
  }

  private void checkPeriodically() {
    try {
      while (true) {
        var _ = check();
        Thread.sleep(CHECK_INTERVAL);
      }
    } catch (InterruptedException closed) {
      inspector = null;
    }
  }

  private synchronized void remember(List<ClusterRisk> risks) {
    risks.stream()
        .filter(risk -> !knownRisks.contains(risk))
        .forEach(risk -> LOG.warn("{}", risk.message()));
    knownRisks = risks;
  }
}
