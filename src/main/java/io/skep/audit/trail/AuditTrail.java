package io.skep.audit.trail;

import io.skep.journal.EventLog;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes all events to tables in Cassandra while this node is the leader, so that people can query
 * them without Skep. Events are read from the log, on a thread of its own, so a Cassandra that is
 * slow or down delays nobody and needs no memory. The next leader continues where the tables end.
 * Thread-safe.
 */
public final class AuditTrail {
  private final Optional<TrailConfig> config;
  private final EventLog log;
  private final LiveView view;
  private final InstantSource clock;
  private @Nullable Thread writer;

  /**
   * Creates it; nothing is written before {@link #lead}.
   *
   * @param config empty if the trail is off
   */
  public AuditTrail(
      Optional<TrailConfig> config, EventLog log, LiveView view, InstantSource clock) {
    this.config = config;
    this.log = log;
    this.view = view;
    this.clock = clock;
  }

  /** Starts to write, as this node has become the leader. */
  public synchronized void lead() {
    if (config.isPresent() && writer == null) {
      writer =
          Thread.ofVirtual()
              .name("audit-trail")
              .start(new TrailWriter(config.get(), log, view, clock));
    }
  }

  /** Stops writing, as this node is no longer the leader. */
  public synchronized void follow() {
    if (writer != null) {
      writer.interrupt();
      writer = null;
    }
  }
}
