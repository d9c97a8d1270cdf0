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
 * The last output of failed tasks on one manager. Each manager has a copy, and deletes that of a
 * removed service by itself; all else is the leader's work. Thread-safe.
 */
public final class LastOutput implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LastOutput.class);

  /** A new leader takes requests a moment before its duties run. */
  private static final Duration BEGINNING = Duration.ofSeconds(5);

  /** What it needs of the manager. */
  public record Context(
      NodeId self,
      LiveView view,
      AgentQuestions agents,
      OtherManagers others,
      OutputSettings settings,
      InstantSource clock) {}

  /**
   * What is kept of a service.
   *
   * @param off why nothing is kept; empty if output is kept
   * @param entries the newest first
   */
  public record Shown(Optional<String> off, List<KeptOutput.Entry> entries) {}

  /**
   * The result of a removal.
   *
   * @param tasks of how many there was output
   * @param pending the managers that did not answer; they remove it when they are back
   */
  public record Removed(int tasks, List<NodeId> pending) {}

  /** This manager does not lead, or does not reach a majority. */
  public static final class Unavailable extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unavailable(String message) {
      super(message);
    }
  }

  private final Context context;
  private final OutputStore store;
  private final ViewListener removals = this::follow;
  private volatile @Nullable OutputTerm term;

  /** Opens this manager's copy; does not block. */
  public LastOutput(Context context, OutputFiles files) {
    this.context = context;
    this.store = new OutputStore(files, context.view()::current);
    var _ = context.view().listen(removals);
    sweep();
  }

  public OutputStore store() {
    return store;
  }

  /**
   * Begins the leader's work, and returns what ends it.
   *
   * @param failed gets a failure after which the work must begin again
   */
  public Runnable lead(Consumer<Throwable> failed) {
    OutputTerm begun = new OutputTerm(context, store, failed);
    begun.begin(failed);
    term = begun;
    return begun::end;
  }

  /** Returns what is kept of a service. Blocks, and throws {@link Unavailable}. */
  public Shown show(ServiceId service) {
    return leading().show(service);
  }

  /**
   * Removes all that is kept of a service, and returns when most managers have done so. Throws
   * {@link Unavailable}.
   */
  public Removed remove(ServiceId service) {
    return leading().remove(service);
  }

  private OutputTerm leading() {
    long deadline = System.nanoTime() + BEGINNING.toNanos();
    while (deadline - System.nanoTime() > 0) {
      OutputTerm now = term;
      if (now != null && !now.hasEnded()) {
        return now;
      }
      LockSupport.parkNanos(OutputTerm.LOOK_AGAIN.toNanos());
    }
    throw new Unavailable("this manager does not lead");
  }

  private void follow(SwarmView view, List<LoggedEvent> events) {
    if (events.stream()
        .anyMatch(
            it ->
                it.kind() == EntityKind.HISTORY
                    || ((it.kind() == EntityKind.SERVICE || it.kind() == EntityKind.DEPLOYMENT)
                        && view.isGone(it.persistenceId())))) {
      sweep();
    }
  }

  private void sweep() {
    Thread.ofVirtual()
        .name("output-sweep")
        .start(
            () -> {
              try {
                store.sweep();
              } catch (UncheckedIOException e) {
                LOG.error("cannot delete the last output of removed services: {}", e.toString());
              }
            });
  }

  @Override
  public void close() {
    context.view().unlisten(removals);
    store.close();
  }
}
