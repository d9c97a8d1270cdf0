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
 * Monitors the journal's Cassandra cluster for risks, and logs each new one. Checks when the
 * journal connects and then once a minute, because nodes may restart with other settings.
 * Thread-safe.
 */
public final class ClusterWatch implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final AbstractExtensionId<ClusterWatch> ID =
      new AbstractExtensionId<>() {
        @Override
        public ClusterWatch createExtension(ExtendedActorSystem system) {
          return new ClusterWatch();
        }
      };

  private volatile @Nullable ClusterSurvey survey;
  private volatile List<ClusterRisk> known = List.of();

  private ClusterWatch() {}

  /** Returns the actor system's monitor, which reports no risks unless Cassandra is in use. */
  public static ClusterWatch get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** The risks that the last check found; does not block. */
  public List<ClusterRisk> known() {
    return known;
  }

  /** Checks now, which takes seconds if nodes are down; empty if Cassandra does not respond. */
  public Optional<List<ClusterRisk>> look() {
    var open = survey;
    if (open == null) {
      return Optional.empty();
    }
    try {
      var risks = open.risks();
      remember(risks);
      return Optional.of(risks);
    } catch (DriverException | IllegalStateException e) {
      // The journal itself reports outages. A closed session throws IllegalStateException.
      LOG.debug("Cassandra does not describe itself", e);
      return Optional.empty();
    }
  }

  /** Starts checking in the background, until the session is closed. */
  void begin(ClusterSurvey connected) {
    survey = connected;
    var thread = Thread.ofVirtual().name("cassandra-watch").start(this::repeat);
    var _ = connected.session().closeFuture().thenRun(thread::interrupt);
  }

  private void repeat() {
    try {
      while (true) {
        var _ = look();
        Thread.sleep(PERIOD);
      }
    } catch (InterruptedException closed) {
      survey = null;
    }
  }

  private synchronized void remember(List<ClusterRisk> risks) {
    risks.stream()
        .filter(risk -> !known.contains(risk))
        .forEach(risk -> LOG.warn("{}", risk.words()));
    known = risks;
  }
}
