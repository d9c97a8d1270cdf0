package io.skep.timer;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.actor.SchedulerTask;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler for Pekko that sleeps until the next timer is due, instead of waking at each tick. A
 * timer is never early, and at most {@code pekko.scheduler.tick-duration} late: deadlines are
 * rounded up to multiples of it, so that timers fire together. Thread-safe.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

  private final ScheduledThreadPoolExecutor thread;
  private final LoggingAdapter log;
  private final long tickNanos;
  private final Set<Timer> runOnClose = ConcurrentHashMap.newKeySet();

  /** Called by Pekko if {@code pekko.scheduler.implementation} names this class. */
  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    this.log = log;
    this.tickNanos = config.getDuration("pekko.scheduler.tick-duration").toNanos();
    this.thread = new ScheduledThreadPoolExecutor(1, threads);
    thread.setRemoveOnCancelPolicy(true);
    thread.prestartCoreThread();
  }

  @Override
  public double maxFrequency() {
    return 1e9 / tickNanos;
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return start(new Timer(task, executor, 0), delay);
  }

  /** Repeats a task at a fixed rate, until it throws. Runs do not overlap. */
  @Override
  @SuppressWarnings("deprecation") // Pekko's scheduleAtFixedRate calls this method
  public Cancellable schedule(
      FiniteDuration initialDelay,
      FiniteDuration interval,
      Runnable task,
      ExecutionContext executor) {
    requirePositive(interval);
    return start(new Timer(task, executor, interval.toNanos()), initialDelay);
  }

  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration initialDelay, FiniteDuration delay, Runnable task, ExecutionContext executor) {
    requirePositive(delay);
    return super.scheduleWithFixedDelay(initialDelay, delay, task, executor);
  }

  private static void requirePositive(FiniteDuration interval) {
    if (interval.toNanos() <= 0) {
      throw new IllegalArgumentException("interval: " + interval + " (expected: > 0)");
    }
  }

  private Cancellable start(Timer timer, FiniteDuration delay) {
    if (timer.task instanceof Scheduler.TaskRunOnClose) {
      runOnClose.add(timer);
    }
    if (!timer.scheduleAt(System.nanoTime() + Math.min(delay.toNanos(), MAX_DELAY_NANOS))) {
      String message = "cannot enqueue after timer shutdown";
      // the exception that Pekko expects
      throw new IllegalStateException(message, new SchedulerException(message));
    }
    return timer;
  }

  /** Drops all timers, but runs those marked {@code TaskRunOnClose}, such as ask timeouts. */
  @Override
  public void close() {
    thread.shutdownNow();
    for (Timer timer : runOnClose) {
      if (timer.finish(State.FIRED)) {
        timer.run();
      }
    }
  }

  private enum State {
    WAITING,
    FIRED,
    CANCELLED
  }

  private final class Timer implements Cancellable {
    private final Runnable task;
    private final ExecutionContext executor;

    /** Zero for a one-shot timer. */
    private final long intervalNanos;

    private volatile State state = State.WAITING;
    private @Nullable Future<?> nextRun;

    Timer(Runnable task, ExecutionContext executor, long intervalNanos) {
      this.task = task;
      this.executor = executor;
      this.intervalNanos = intervalNanos;
    }

    /** Schedules the next run, at a {@code nanoTime}. Returns false if the scheduler is closed. */
    synchronized boolean scheduleAt(long dueNanos) {
      long remainingNanos = dueNanos - System.nanoTime();
      try {
        if (state == State.WAITING) {
          nextRun =
              thread.schedule(
                  () -> fire(dueNanos),
                  remainingNanos <= 0 ? 0 : remainingNanos + Math.floorMod(-dueNanos, tickNanos),
                  TimeUnit.NANOSECONDS);
        }
        return true;
      } catch (RejectedExecutionException closed) {
        return false;
      }
    }

    private void fire(long dueNanos) {
      if (intervalNanos > 0) {
        executor.execute(
            () -> {
              if (!isCancelled() && run()) {
                scheduleAt(dueNanos + intervalNanos);
              }
            });
      } else if (finish(State.FIRED)) {
        executor.execute(task);
      }
    }

    /** Runs the task, and returns false if it throws. */
    boolean run() {
      try {
        task.run();
        return true;
      } catch (SchedulerException receiverHasStopped) {
        return false;
      } catch (RuntimeException e) {
        log.error(e, "the task of a timer failed");
        return false;
      }
    }

    /** Moves a waiting timer to a final state. Returns false if it was no longer waiting. */
    synchronized boolean finish(State finalState) {
      if (state != State.WAITING) {
        return false;
      }
      state = finalState;
      runOnClose.remove(this);
      if (finalState == State.CANCELLED && nextRun != null) {
        nextRun.cancel(false);
      }
      return true;
    }

    @Override
    public boolean cancel() {
      boolean cancelled = finish(State.CANCELLED);
      if (cancelled && task instanceof SchedulerTask schedulerTask) {
        schedulerTask.cancelled();
      }
      return cancelled;
    }

    @Override
    public boolean isCancelled() {
      return state == State.CANCELLED;
    }
  }
}
