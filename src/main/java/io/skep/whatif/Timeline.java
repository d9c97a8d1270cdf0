package io.skep.whatif;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.PriorityQueue;

/** A virtual clock that runs scheduled actions in order, jumping from one action to the next. */
public final class Timeline implements InstantSource {
  private record ScheduledAction(Instant time, long sequence, Runnable action) {}

  private final PriorityQueue<ScheduledAction> queue =
      new PriorityQueue<>(
          Comparator.comparing(ScheduledAction::time).thenComparingLong(ScheduledAction::sequence));
  private final Instant start;
  private Instant now;
  private long sequence;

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

  public void after(Duration delay, Runnable action) {
    at(now.plus(delay), action);
  }

  /** Schedules an action at a time, or at the current time if that has passed. */
  public void at(Instant time, Runnable action) {
    queue.add(new ScheduledAction(time.isBefore(now) ? now : time, sequence++, action));
  }

  public void runUntil(Instant end) {
    while (runNext(end)) {}
    now = end.isAfter(now) ? end : now;
  }

  boolean runNext(Instant end) {
    ScheduledAction next = queue.peek();
    if (next == null || next.time().isAfter(end)) {
      return false;
    }
    queue.remove();
    now = next.time();
    next.action().run();
    return true;
  }
}
