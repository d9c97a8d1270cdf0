package io.skep.whatif;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.PriorityQueue;

/** A virtual clock that runs scheduled actions in order, jumping from one action to the next. */
public final class Timeline implements InstantSource {
  private record Due(Instant time, long number, Runnable action) {}

  private final PriorityQueue<Due> due =
      new PriorityQueue<>(Comparator.comparing(Due::time).thenComparingLong(Due::number));
  private final Instant start;
  private Instant now;
  private long number;

  public Timeline(Instant start) {
    this.start = start;
    this.now = start;
  }

  @Override
  public Instant instant() {
    return now;
  }

  public Duration elapsed() {
    return Duration.between(start, now);
  }

  public void after(Duration wait, Runnable action) {
    at(now.plus(wait), action);
  }

  /** Schedules an action at a time, or at the current time if that has passed. */
  public void at(Instant time, Runnable action) {
    due.add(new Due(time.isBefore(now) ? now : time, number++, action));
  }

  /** Runs all actions that are due by the given time, and advances the clock to it. */
  public void runUntil(Instant end) {
    while (runNext(end)) {}
    now = end.isAfter(now) ? end : now;
  }

  /** Runs the next action that is due by the given time; returns false if there is none. */
  boolean runNext(Instant end) {
    Due next = due.peek();
    if (next == null || next.time().isAfter(end)) {
      return false;
    }
    due.remove();
    now = next.time();
    next.action().run();
    return true;
  }
}
