package io.skep.audit.output;

import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.protocol.AgentQuestions;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last log lines of failed tasks. Each manager has a copy, and deletes the output of
 * removed services itself; the leader does all other work, in an {@link OutputLeader}. Thread-safe.
 */
public final class FailedTaskOutput implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FailedTaskOutput.class);

  /**
   * How long requests wait for {@link #startOnLeader}; a new leader accepts them slightly earlier.
   */
  private static final Duration LEADER_START_TIMEOUT = Duration.ofSeconds(5);

  public record Context(
      NodeId self,
      LiveView view,
      AgentQuestions agents,
      OtherManagers otherManagers,
      OutputSettings settings,
      InstantSource clock) {}

  /** A service's stored output, newest first, or the reason why storing it is disabled. */
  public record ServiceOutput(Optional<String> disabledReason, List<KeptOutput.Entry> entries) {}

  /** How many tasks' output was removed. Unreached managers remove it when they are back. */
  public record Removed(int taskCount, List<NodeId> unreachedManagers) {}

  /** This manager is not the leader, or cannot reach a majority of the managers. */
  public static final class Unavailable extends RuntimeException {
    Unavailable(String message) {
      super(message);
    }
  }

  private final Context context;
  private final OutputStore store;
  private final ViewListener removalListener = this::onEvents;
  private volatile @Nullable OutputLeader leader;

  /** Opens this manager's copy; does not block. */
  public FailedTaskOutput(Context context, OutputFiles files) {
    this.context = context;
    this.store = new OutputStore(files, context.view()::current);
    var _ = context.view().addListener(removalListener);
    deleteRemovedAsync();
  }

  public OutputStore store() {
    return store;
  }

  /** Starts the leader's work and returns the action that stops it. Call again after a failure. */
  public Runnable startOnLeader(Consumer<Throwable> onFailure) {
    OutputLeader started = new OutputLeader(context, store, onFailure);
    started.start(onFailure);
    leader = started;
    return started::stop;
  }

  /** Returns a service's stored output. Blocks, and may throw {@link Unavailable}. */
  public ServiceOutput read(ServiceId service) {
    return awaitLeader().read(service);
  }

  /** Returns once a majority of managers has removed the output. May throw {@link Unavailable}. */
  public Removed remove(ServiceId service) {
    return awaitLeader().remove(service);
  }

  private OutputLeader awaitLeader() {
    long deadline = System.nanoTime() + LEADER_START_TIMEOUT.toNanos();
    while (deadline - System.nanoTime() > 0) {
      OutputLeader current = leader;
      if (current != null && !current.hasEnded()) {
        return current;
      }
      LockSupport.parkNanos(OutputLeader.POLL_INTERVAL.toNanos());
    }
    throw new Unavailable("this manager does not lead");
  }

  private void onEvents(SwarmView view, List<LoggedEvent> events) {
    // HISTORY events record that retention has erased or archived old events.
    if (events.stream()
        .anyMatch(
            it ->
                it.kind() == EntityKind.HISTORY
                    || ((it.kind() == EntityKind.SERVICE || it.kind() == EntityKind.DEPLOYMENT)
                        && view.isGone(it.persistenceId())))) {
      deleteRemovedAsync();
    }
  }

  private void deleteRemovedAsync() {
    Thread.ofVirtual()
        .name("output-sweep")
        .start(
            () -> {
              try {
                store.deleteRemovedServices();
              } catch (UncheckedIOException e) {
                LOG.error("cannot delete the last output of removed services: {}", e.toString());
              }
            });
  }

  @Override
  public void close() {
    context.view().removeListener(removalListener);
    store.close();
  }
}
