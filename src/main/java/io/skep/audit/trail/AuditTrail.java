package io.skep.audit.trail;

import io.skep.journal.EventLog;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies all events to tables in Cassandra while this node is the leader, so that people can query
 * them without Skep. A dedicated thread reads the events from the log, so a slow or unavailable
 * Cassandra delays nothing and needs no buffer. The next leader continues where the tables end.
 * Thread-safe.
 */
public final class AuditTrail {
  private final AuditTrailConfig config;
  private final EventLog log;
  private final LiveView view;
  private final InstantSource clock;
  private @Nullable Thread writer;

  public AuditTrail(AuditTrailConfig config, EventLog log, LiveView view, InstantSource clock) {
    this.config = config;
    this.log = log;
    this.view = view;
    this.clock = clock;
  }

  /**
   * Starts writing; called when this node becomes the leader. {@code onBlocked} receives the reason
   * why writing is blocked, or empty when writing resumes.
   */
  public synchronized void start(
      Consumer<Optional<String>> onBlocked, Consumer<Throwable> onFailure) {
    if (writer == null) {
      writer =
          Thread.ofVirtual()
              .name("audit-trail")
              .uncaughtExceptionHandler((thread, failure) -> onFailure.accept(failure))
              .start(new TrailWriter(config, log, view, clock, onBlocked));
    }
  }

  /** Stops writing; called when this node is no longer the leader. */
  public synchronized void stop() {
    if (writer != null) {
      writer.interrupt();
      writer = null;
    }
  }
}
