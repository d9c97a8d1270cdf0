package io.skep.agent.network;

import io.skep.agent.engine.EngineException;
import io.skep.agent.host.ContainerNetworks.AppliedState;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.NetworkUpdate;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop that reconciles a node's networks. A round runs after each update from the managers,
 * after each container event, and periodically, as other programs may change the kernel's network
 * settings too. Thread-safe.
 */
final class NetworkReconcileLoop {
  // Operators know these log lines, and configure their level, under the name NodeNetworks.
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);

  /** The interval for reading the kernel's settings if the kernel sends no change notifications. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  /** The interval if the kernel sends notifications; still needed, as a few settings cause none. */
  private static final Duration MIN_MONITORED_INTERVAL = Duration.ofSeconds(15);

  /** The interval grows to this value while nothing happens. */
  private static final Duration MAX_MONITORED_INTERVAL = Duration.ofMinutes(1);

  /** Batches updates that change only services, as during the deployment of a stack. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(500);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * How many rounds must fail in a row before the node reports a problem. A single round fails
   * whenever the engine removes a bridge in the middle of it.
   */
  private static final int FAILURE_THRESHOLD = 3;

  /** How long a container may wait for its networks to be set up. */
  static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(15);

  interface Reconciler {
    /**
     * Runs a round, and describes the changes by other programs that it repaired. Unless {@code
     * readKernel} is set, it assumes that the kernel still has the settings last written.
     */
    List<String> reconcile(NetworkState desired, boolean readKernel)
        throws InterruptedException, IOException;

    /** Called after a round has failed, so that the next does not rely on its results. */
    void onFailure();

    /** Whether the last round has left work for another. */
    boolean isUnfinished();

    /** Whether the kernel currently notifies of all changes, or there is nothing to reconcile. */
    boolean isMonitoring();
  }

  private final Reconciler reconciler;

  // Guarded by this.
  private NetworkState state = NetworkState.NONE;

  /** The state including the parts of a multi-part update that is not complete yet. */
  private NetworkState pendingState = NetworkState.NONE;

  private Consumer<AppliedState> listener = finishedRound -> {};
  private long reportedVersion = -1;
  private long requestedRound;
  private long finishedRound;

  /** The number of the latest round that a caller waits for. */
  private long awaitedRound;

  private String failureMessage = "";
  private boolean closed;

  /** Whether the kernel's settings have changed since they were last read. */
  private boolean kernelChanged;

  /** Whether a services-only update is waiting to be batched. */
  private boolean batching;

  private long lastReadNanos;

  /** When a round last repaired something, or ran for a reason other than the timer. */
  private long lastActivityNanos = System.nanoTime();

  NetworkReconcileLoop(Reconciler reconciler) {
    this.reconciler = reconciler;
  }

  synchronized void setListener(Consumer<AppliedState> newListener) {
    listener = newListener;
  }

  /** Applies an update from the managers, and returns the IDs of the networks that it removes. */
  synchronized List<String> update(NetworkUpdate update) {
    boolean onlyServices =
        !update.complete()
            && update.tasks().isEmpty()
            && update.nodes().isEmpty()
            && update.networks().isEmpty()
            && pendingState.services().keySet().containsAll(update.removed());
    pendingState = pendingState.with(update);
    if (update.complete()) { // A full snapshot, not a delta.
      reportedVersion = -1; // A new leader does not know which version is applied.
    }
    if (update.more()) { // More parts of this update follow.
      return List.of();
    }
    List<String> removed =
        state.networks().keySet().stream()
            .filter(id -> !pendingState.networks().containsKey(id))
            .toList();
    state = pendingState;
    if (!onlyServices) {
      requestRound();
    } else if (!batching) {
      batching = true;
      notifyAll();
    }
    return removed;
  }

  synchronized NetworkState state() {
    return state;
  }

  /** Returns why rounds keep failing; empty if they do not. */
  synchronized String problem() {
    return failureMessage;
  }

  synchronized void requestRound() {
    requestedRound++;
    notifyAll();
  }

  /** Waits for a round that starts after this call. Throws an EngineException on timeout. */
  synchronized void awaitNextRound() {
    requestRound();
    long round = requestedRound;
    awaitedRound = round;
    await(() -> finishedRound >= round);
  }

  /** Waits until the managers' state meets a condition. Throws an EngineException on timeout. */
  void awaitState(Predicate<NetworkState> condition) {
    await(() -> condition.test(state));
  }

  private synchronized void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      long remainingMillis = (deadline - System.nanoTime()) / 1_000_000;
      if (remainingMillis <= 0 || closed) {
        throw EngineException.unavailable(
            TaskStatus.AWAITS_NETWORKS + (failureMessage.isEmpty() ? "too busy" : failureMessage));
      }
      try {
        wait(remainingMillis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw EngineException.unavailable("interrupted while networks are prepared", e);
      }
    }
  }

  synchronized boolean isClosed() {
    return closed;
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized void onKernelChange() {
    kernelChanged = true;
    notifyAll();
  }

  /**
   * Waits up to {@code maxWait}, or until a round after {@code lastRound} is requested. A kernel
   * change only shortens the wait, because the last round may have caused that change.
   */
  private synchronized void pause(Duration maxWait, long lastRound) {
    long begin = System.nanoTime();
    try {
      while (!closed && requestedRound <= lastRound) {
        Duration timeout =
            batching
                ? BATCH_DELAY
                : kernelChanged && maxWait.compareTo(RETRY_DELAY) > 0 ? RETRY_DELAY : maxWait;
        long remainingMillis = (begin + timeout.toNanos() - System.nanoTime()) / 1_000_000;
        if (remainingMillis <= 0) {
          break;
        }
        wait(remainingMillis);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
  }

  void pauseAfterFailure() {
    pause(RETRY_DELAY, Long.MAX_VALUE);
  }

  /** Runs rounds on this thread until {@link #close}. */
  void run() {
    long failures = 0;
    while (!isClosed()) {
      long round;
      NetworkState snapshot;
      boolean readKernel;
      synchronized (this) {
        round = batching ? ++requestedRound : requestedRound;
        batching = false;
        snapshot = state;
        // A requested round skips reading the kernel, to be fast; the next timed round reads it.
        Duration readInterval = reconciler.isMonitoring() ? MIN_MONITORED_INTERVAL : POLL_INTERVAL;
        readKernel =
            round == finishedRound || System.nanoTime() - lastReadNanos > readInterval.toNanos();
        if (kernelChanged || round != finishedRound) {
          lastActivityNanos = System.nanoTime();
        }
        if (readKernel) {
          kernelChanged = false;
          lastReadNanos = System.nanoTime();
        }
      }
      try {
        long startNanos = System.nanoTime();
        List<String> repairs = reconciler.reconcile(snapshot, readKernel);
        failures = 0;
        finishRound(round, snapshot, repairs, Duration.ofNanos(System.nanoTime() - startNanos));
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | IOException e) {
        recordFailure(e, ++failures);
        pause(failures == 1 ? Duration.ZERO : RETRY_DELAY, Long.MAX_VALUE);
      }
    }
  }

  private void recordFailure(Exception e, long failures) {
    String message = String.valueOf(e.getMessage());
    reconciler.onFailure();
    synchronized (this) {
      if (failures < FAILURE_THRESHOLD) {
        LOG.debug("networks: {}; will retry", message, e);
      } else if (!failureMessage.equals(message)) {
        LOG.warn("networks: {}; will retry", message, e instanceof EngineException ? null : e);
        failureMessage = message;
      }
    }
  }

  private void finishRound(
      long round, NetworkState snapshot, List<String> repairs, Duration elapsed) {
    Consumer<AppliedState> currentListener;
    boolean newVersion;
    Duration idleTime;
    synchronized (this) {
      failureMessage = "";
      finishedRound = round;
      currentListener = listener;
      newVersion = snapshot.version() != reportedVersion;
      reportedVersion = snapshot.version();
      lastActivityNanos = repairs.isEmpty() ? lastActivityNanos : System.nanoTime();
      idleTime = Duration.ofNanos(System.nanoTime() - lastActivityNanos);
      notifyAll();
    }
    if (newVersion || !repairs.isEmpty()) {
      currentListener.accept(new AppliedState(snapshot.version(), repairs));
    }
    Duration interval = reconciler.isMonitoring() ? monitoredInterval(idleTime) : POLL_INTERVAL;
    coolDown(cooldownAfter(elapsed));
    pause(reconciler.isUnfinished() ? RETRY_DELAY : interval, round);
  }

  /** The minimum pause after a round, so that changes are batched where rounds are slow. */
  static Duration cooldownAfter(Duration round) {
    return Duration.ofNanos(Math.min(3 * round.toNanos(), BATCH_DELAY.toNanos()));
  }

  /** Sleeps, unless a container is waiting for a round. */
  private synchronized void coolDown(Duration time) {
    long deadline = System.nanoTime() + time.toNanos();
    try {
      while (!closed && awaitedRound <= finishedRound && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
  }

  /** The time until the next check, which grows with the time that nothing has happened. */
  static Duration monitoredInterval(Duration idleTime) {
    return Duration.ofNanos(
        Math.clamp(
            idleTime.toNanos(),
            MIN_MONITORED_INTERVAL.toNanos(),
            MAX_MONITORED_INTERVAL.toNanos()));
  }
}
