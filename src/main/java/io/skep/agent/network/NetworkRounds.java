package io.skep.agent.network;

import io.skep.agent.ContainerNetworks.InLine;
import io.skep.agent.engine.EngineException;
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
 * after each container event, and periodically, as others may change the settings too. Thread-safe.
 */
final class NetworkRounds {
  // Operators know these log lines, and configure their level, under the name NodeNetworks.
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);

  /** The interval for reading the kernel's settings if their changes are not notified. */
  private static final Duration CHECK = Duration.ofSeconds(3);

  /** The interval if changes are notified; still needed, as a few settings send no notification. */
  private static final Duration RARE_CHECK = Duration.ofSeconds(15);

  /** The interval grows to this value while nothing happens. */
  private static final Duration RAREST_CHECK = Duration.ofMinutes(1);

  /** Batches updates that change only services, as during the deployment of a stack. */
  private static final Duration GATHER = Duration.ofMillis(500);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * How many rounds must fail in a row before the node reports a problem. A single round fails
   * whenever the engine removes a bridge in the middle of it.
   */
  private static final int ATTEMPTS = 3;

  /** How long a container may wait for its networks to be set up. */
  static final Duration LIMIT = Duration.ofSeconds(15);

  interface Work {
    /**
     * Reconciles everything once, and returns the changes by others that it has repaired.
     *
     * @param look whether to read the kernel's settings, rather than trust the last write
     */
    List<String> compare(NetworkState all, boolean look) throws InterruptedException, IOException;

    /** Called after a round has failed, so that the next does not rely on its results. */
    void failed();

    /** Whether the last round has left work for another. */
    boolean isUnfinished();

    /** Whether the kernel currently notifies all changes, or there is nothing to reconcile. */
    boolean isTold();
  }

  private final Work work;

  // Guarded by this.
  private NetworkState state = NetworkState.NONE;

  /** The state including the parts of a multi-part update that is not complete yet. */
  private NetworkState arriving = NetworkState.NONE;

  private Consumer<InLine> listener = done -> {};
  private long told = -1;
  private long asked;
  private long done;

  /** The number of the latest round that a caller waits for. */
  private long awaited;

  private String problem = "";
  private boolean closed;

  /** Whether the kernel's settings have changed since they were last read. */
  private boolean touched;

  /** Whether a services-only update is waiting to be batched. */
  private boolean gathering;

  private long looked;

  /** When a round last repaired something, or ran for a reason other than the timer. */
  private long stirred = System.nanoTime();

  NetworkRounds(Work work) {
    this.work = work;
  }

  synchronized void listen(Consumer<InLine> next) {
    listener = next;
  }

  /** Applies an update from the managers, and returns the IDs of the networks that it removes. */
  synchronized List<String> update(NetworkUpdate update) {
    boolean onlyServices =
        !update.complete()
            && update.tasks().isEmpty()
            && update.nodes().isEmpty()
            && update.networks().isEmpty()
            && arriving.services().keySet().containsAll(update.removed());
    arriving = arriving.with(update);
    if (update.complete()) {
      told = -1; // A new leader does not know which version is applied.
    }
    if (update.more()) {
      return List.of();
    }
    List<String> removed =
        state.networks().keySet().stream()
            .filter(id -> !arriving.networks().containsKey(id))
            .toList();
    state = arriving;
    if (!onlyServices) {
      ask();
    } else if (!gathering) {
      gathering = true;
      notifyAll();
    }
    return removed;
  }

  synchronized NetworkState state() {
    return state;
  }

  /** Why rounds keep failing; empty if they do not. */
  synchronized String problem() {
    return problem;
  }

  synchronized void ask() {
    asked++;
    notifyAll();
  }

  /** Waits for a round that starts after this call. Throws an EngineException on timeout. */
  synchronized void awaitNext() {
    ask();
    long mine = asked;
    awaited = mine;
    await(() -> done >= mine);
  }

  /** Waits until the managers' state meets a condition. Throws an EngineException on timeout. */
  void awaitState(Predicate<NetworkState> reached) {
    await(() -> reached.test(state));
  }

  private synchronized void await(BooleanSupplier reached) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!reached.getAsBoolean()) {
      long left = (end - System.nanoTime()) / 1_000_000;
      if (left <= 0 || closed) {
        throw EngineException.unavailable(
            TaskStatus.AWAITS_NETWORKS + (problem.isEmpty() ? "too busy" : problem));
      }
      try {
        wait(left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw EngineException.unavailable("given up while networks are prepared", e);
      }
    }
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** Makes {@link #run} and all waiting callers return. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized void touch() {
    touched = true;
    notifyAll();
  }

  /**
   * Waits up to a maximum time, or until a round after the given one is requested. A kernel change
   * shortens the wait but does not end it, because the last round may have caused that change.
   */
  private synchronized void pause(Duration most, long rounds) {
    long begin = System.nanoTime();
    try {
      while (!closed && asked <= rounds) {
        Duration limit = gathering ? GATHER : touched && most.compareTo(RETRY) > 0 ? RETRY : most;
        long left = (begin + limit.toNanos() - System.nanoTime()) / 1_000_000;
        if (left <= 0) {
          break;
        }
        wait(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
  }

  void pauseAfterFailure() {
    pause(RETRY, Long.MAX_VALUE);
  }

  /** Runs rounds on this thread until {@link #close}. */
  void run() {
    long failures = 0;
    while (!isClosed()) {
      long number;
      NetworkState now;
      boolean look;
      synchronized (this) {
        number = gathering ? ++asked : asked;
        gathering = false;
        now = state;
        // A requested round skips reading the kernel, to be fast; the next timed round reads it.
        Duration due = work.isTold() ? RARE_CHECK : CHECK;
        look = number == done || System.nanoTime() - looked > due.toNanos();
        if (touched || number != done) {
          stirred = System.nanoTime();
        }
        if (look) {
          touched = false;
          looked = System.nanoTime();
        }
      }
      try {
        long begun = System.nanoTime();
        List<String> repairs = work.compare(now, look);
        failures = 0;
        finished(number, now, repairs, Duration.ofNanos(System.nanoTime() - begun));
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | IOException e) {
        failed(e, ++failures);
        pause(failures == 1 ? Duration.ZERO : RETRY, Long.MAX_VALUE);
      }
    }
  }

  private void failed(Exception e, long failures) {
    String words = String.valueOf(e.getMessage());
    work.failed();
    synchronized (this) {
      if (failures < ATTEMPTS) {
        LOG.debug("networks: {}; will retry", words, e);
      } else if (!problem.equals(words)) {
        LOG.warn("networks: {}; will retry", words, e instanceof EngineException ? null : e);
        problem = words;
      }
    }
  }

  private void finished(long number, NetworkState now, List<String> repairs, Duration taken) {
    Consumer<InLine> to;
    boolean fresh;
    Duration calm;
    synchronized (this) {
      problem = "";
      done = number;
      to = listener;
      fresh = now.version() != told;
      told = now.version();
      stirred = repairs.isEmpty() ? stirred : System.nanoTime();
      calm = Duration.ofNanos(System.nanoTime() - stirred);
      notifyAll();
    }
    if (fresh || !repairs.isEmpty()) {
      to.accept(new InLine(now.version(), repairs));
    }
    Duration quiet = work.isTold() ? rareCheck(calm) : CHECK;
    rest(restAfter(taken));
    pause(work.isUnfinished() ? RETRY : quiet, number);
  }

  /** The minimum pause after a round, so that changes are batched where rounds are slow. */
  static Duration restAfter(Duration round) {
    return Duration.ofNanos(Math.min(3 * round.toNanos(), GATHER.toNanos()));
  }

  /** Sleeps, unless a container is waiting for a round. */
  private synchronized void rest(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    try {
      while (!closed && awaited <= done && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
  }

  /** The time until the next check, which grows with the time that nothing has happened. */
  static Duration rareCheck(Duration calm) {
    return Duration.ofNanos(
        Math.clamp(calm.toNanos(), RARE_CHECK.toNanos(), RAREST_CHECK.toNanos()));
  }
}
