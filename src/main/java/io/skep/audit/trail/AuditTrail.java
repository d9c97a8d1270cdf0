package io.skep.audit.trail;

import io.skep.journal.EventLog;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes all events to tables in Cassandra while this node is the leader, so that people can query
 * them without Skep. Events are read from the log, on a thread of its own, so a Cassandra that is
 * slow or down delays nobody and needs no memory. The next leader continues where the tables end.
 * Thread-safe.
 */
public final class AuditTrail {
  private final TrailConfig config;
  private final EventLog log;
  private final LiveView view;
  private final InstantSource clock;
  private @Nullable Thread writer;

  /** Creates it; nothing is written before {@link #lead}. */
  public AuditTrail(TrailConfig config, EventLog log, LiveView view, InstantSource clock) {
    this.config = config;
    this.log = log;
    this.view = view;
    this.clock = clock;
  }

  /**
   * Starts to write, as this node has become the leader.
   *
   * @param waits gets why nothing is written; empty when it is again
   * @param failed gets the failure that has ended the writing
   */
  public synchronized void lead(Consumer<Optional<String>> waits, Consumer<Throwable> failed) {
    if (writer == null) {
      writer =
          Thread.ofVirtual()
              .name("audit-trail")
              .uncaughtExceptionHandler((thread, failure) -> failed.accept(failure))
              .start(new TrailWriter(config, log, view, clock, waits));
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
