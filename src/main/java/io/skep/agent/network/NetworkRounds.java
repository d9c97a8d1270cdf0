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
 * Decides when a node compares its networks: after each message of the managers, after each event
 * of a container, and every few seconds, as others may change the settings too. Thread-safe.
 */
final class NetworkRounds {
  // Operators know these lines, and set their level, under that name.
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);

  /** The interval at which the kernel's settings are checked if changes may go unnoticed. */
  private static final Duration CHECK = Duration.ofSeconds(3);

  /** The same if changes are told, as a few settings have no messages. */
  private static final Duration RARE_CHECK = Duration.ofSeconds(15);

  /** What that grows to while nothing happens. */
  private static final Duration RAREST_CHECK = Duration.ofMinutes(1);

  /**
   * The least pause between rounds if only services change, as during the deployment of a stack.
   */
  private static final Duration GATHER = Duration.ofMillis(500);

  /** The pause after a round that failed again. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * So many rounds must fail in a row to be a problem of the node. One fails whenever the engine
   * removes a bridge in the middle of it.
   */
  private static final int ATTEMPTS = 3;

  /** How long a container may wait for its connections. */
  static final Duration LIMIT = Duration.ofSeconds(15);

  /** What happens in a round. */
  interface Work {
    /**
     * Compares everything once, and returns what somebody else had changed.
     *
     * @param look whether to read the kernel's settings, too
     */
    List<String> compare(NetworkState all, boolean look) throws InterruptedException, IOException;

    /** The last round has failed, so the next cannot build on it. */
    void failed();

    /** Whether the last round has left something for another. */
    boolean isUnfinished();

    /** Whether the kernel tells of changes at present, or there is nothing to change. */
    boolean isTold();
  }

  private final Work work;

  // Guarded by this.
  private NetworkState state = NetworkState.NONE;

  /** The same with the parts of an update of which others are still to come. */
  private NetworkState arriving = NetworkState.NONE;

  private Consumer<InLine> listener = done -> {};
  private long told = -1;
  private long asked;
  private long done;

  /** The last round that somebody waits for. */
  private long awaited;

  private String problem = "";
  private boolean closed;

  /** Whether the kernel's settings have changed since they were last read. */
  private boolean touched;

  /** Whether services have changed since the last round began. */
  private boolean gathering;

  /** When they were last read. */
  private long looked;

  /** When a round last had a cause other than the time, or repaired something. */
  private long stirred = System.nanoTime();

  NetworkRounds(Work work) {
    this.work = work;
  }

  synchronized void listen(Consumer<InLine> next) {
    listener = next;
  }

  /** Takes a message of the managers, and returns the ids of the networks that it removes. */
  synchronized List<String> update(NetworkUpdate update) {
    boolean onlyServices =
        !update.complete()
            && update.tasks().isEmpty()
            && update.nodes().isEmpty()
            && update.networks().isEmpty()
            && arriving.services().keySet().containsAll(update.removed());
    arriving = arriving.with(update);
    if (update.complete()) {
      told = -1; // It may come from a new leader, who does not know what this node has applied.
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

  /** Asks for a round soon. */
  synchronized void ask() {
    asked++;
    notifyAll();
  }

  /** Waits for a round that begins after this call. Throws (unavailable) after the limit. */
  synchronized void awaitNext() {
    ask();
    long mine = asked;
    awaited = mine;
    await(() -> done >= mine);
  }

  /** Waits until the managers have said something. Throws (unavailable) after the limit. */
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

  /** Lets {@link #run} and all who wait return. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  /** Somebody has changed the kernel's settings. */
  synchronized void touch() {
    touched = true;
    notifyAll();
  }

  /**
   * Waits for some time, but only as long as nobody asks for more than so many rounds. If somebody
   * changes the kernel's settings, it ends soon. Not at once: it may have been the last round.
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

  /** Makes rounds on this thread until {@link #close}. */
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
        // News are passed on at once. What others have changed is looked for afterwards.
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

  /** The least pause after a round, so that changes add up where rounds are slow. */
  static Duration restAfter(Duration round) {
    return Duration.ofNanos(Math.min(3 * round.toNanos(), GATHER.toNanos()));
  }

  /** Waits for some time, unless a container waits for a round. */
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

  /** The time until the next check, after nothing has happened for so long. */
  static Duration rareCheck(Duration calm) {
    return Duration.ofNanos(
        Math.clamp(calm.toNanos(), RARE_CHECK.toNanos(), RAREST_CHECK.toNanos()));
  }
}
