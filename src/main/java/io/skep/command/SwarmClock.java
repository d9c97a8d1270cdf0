package io.skep.command;

import io.skep.model.Meta;
import io.skep.state.ClockShift;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's wall clock, and its offset from the swarm's steady time, which is unaffected when a
 * clock is stepped (set). The leader stores the offset with each event, so that {@link ClockShift}
 * can shift the timestamps in a view (the swarm's state), and delays keep their length.
 *
 * <p>The steady time is the host's monotonic time plus a base. A follower learns the base from
 * arriving events, so that it can continue the steady time as leader. A manager that has not
 * learned it trusts its own clock, unless that is behind the log. Times are milliseconds.
 * Thread-safe.
 */
public final class SwarmClock implements InstantSource {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmClock.class);

  /** Smaller differences are measurement errors, not clock steps. */
  private static final long MIN_STEP_MILLIS = 1_000;

  /** How far apart two events must arrive to show that they are live, not a catch-up. */
  private static final long MIN_ARRIVAL_GAP_MILLIS = 2_000;

  /** With a larger backlog, events are old even if they are read as fast as they were written. */
  private static final long MAX_BACKLOG_EVENTS = 1_000;

  private static final int MAX_ARRIVALS = 16;

  /** For how long after a step a command may still arrive with a time from before the step. */
  private static final long LATE_COMMAND_WINDOW_MILLIS = 60_000;

  private final InstantSource wall;
  private final LongSupplier monotonicNanos;
  private final LongConsumer baseSaver;
  private final Deque<Arrival> arrivals = new ArrayDeque<>();
  private @Nullable Long base;
  private @Nullable Long savedBase;
  private boolean isLeader;
  private long offset; // wall-clock time minus steady time
  private @Nullable Step lastStep;
  private @Nullable SwarmView shiftedView;

  private record Arrival(long at, long base) { // monotonic time, and the base it implies
    /** Whether the two events arrived about as far apart as they occurred, unlike in a catch-up. */
    boolean isLiveAfter(Arrival earlier) {
      long gap = at - earlier.at;
      return gap >= MIN_ARRIVAL_GAP_MILLIS && Math.abs(base - earlier.base) <= gap / 4;
    }
  }

  private record Step(long at, long offsetBefore) {} // a clock step, at a monotonic time

  /**
   * Creates the clock of a manager that has just started. {@code knownBase} is what {@code
   * baseSaver} saved in an earlier process with the same monotonic clock.
   */
  public SwarmClock(
      InstantSource wall,
      LongSupplier monotonicNanos,
      OptionalLong knownBase,
      LongConsumer baseSaver) {
    this.wall = wall;
    this.monotonicNanos = monotonicNanos;
    this.baseSaver = baseSaver;
    this.base = knownBase.isPresent() ? knownBase.getAsLong() : null;
    this.savedBase = base;
  }

  public SwarmClock(InstantSource wall, LongSupplier monotonicNanos) {
    this(wall, monotonicNanos, OptionalLong.empty(), _ -> {});
  }

  @Override
  public Instant instant() {
    return wall.instant();
  }

  /** Learns the steady time from new events. {@code lastIndex} is the end of this manager's log. */
  public synchronized void observe(List<LoggedEvent> events, long lastIndex) {
    Meta last =
        events.reversed().stream()
            .filter(ClockShift::hasLeaderTime)
            .map(event -> event.recorded().meta())
            .findFirst()
            .orElse(null);
    if (isLeader || last == null || lastIndex - events.getLast().index() > MAX_BACKLOG_EVENTS) {
      return;
    }
    long now = monotonic();
    long steady = last.time().toEpochMilli() - Objects.requireNonNullElse(last.clockOffset(), 0L);
    Arrival arrival = new Arrival(now, steady - now);
    if (arrivals.stream().anyMatch(arrival::isLiveAfter)) {
      // An event arrives after it occurred, so the highest base is the most accurate.
      setBase(arrivals.stream().mapToLong(Arrival::base).reduce(arrival.base(), Math::max));
    }
    if (arrivals.isEmpty() || now - arrivals.getLast().at() >= MIN_ARRIVAL_GAP_MILLIS / 4) {
      arrivals.addLast(arrival);
    }
    if (arrivals.size() > MAX_ARRIVALS) {
      arrivals.removeFirst();
    }
  }

  /** Starts a term as leader; the view must have all events of earlier terms. */
  public synchronized void becomeLeader(SwarmView view) {
    isLeader = true;
    arrivals.clear();
    lastStep = null;
    offset = view.clockOffset();
    long now = monotonic();
    long ownBase = wall.millis() - offset - now;
    // The steady time must not fall behind the log.
    long minBase = ClockShift.latestTimestamp(view).toEpochMilli() - offset - now;
    long learnedBase = Math.max(minBase, Objects.requireNonNullElse(base, ownBase));
    setBase(Math.abs(learnedBase - ownBase) > MIN_STEP_MILLIS ? learnedBase : ownBase);
  }

  public synchronized void becomeFollower() {
    isLeader = false;
    shiftedView = null;
  }

  private void setBase(long next) {
    base = next;
    if (savedBase == null || Math.abs(next - savedBase) > MIN_STEP_MILLIS / 2) {
      savedBase = next;
      baseSaver.accept(next);
    }
  }

  /** Returns the current time as a clock with this offset shows it, such as that of a view. */
  public synchronized Instant instant(long targetOffset) {
    Instant now = readAndDetectStep();
    return now.plusMillis(targetOffset - offset);
  }

  /** Returns the view shifted to the wall clock, even if no event was written since a step. */
  public synchronized SwarmView shiftToWallClock(SwarmView view) {
    var _ = readAndDetectStep();
    if (view.clockOffset() == offset) {
      shiftedView = null;
      return view;
    }
    SwarmView last = shiftedView;
    if (last == null || last.index() != view.index() || last.clockOffset() != offset) {
      last = ClockShift.shiftTo(view, offset);
      shiftedView = last;
    }
    return last;
  }

  /** Returns the metadata with the offset that the clock had at its time; 0 is stored as null. */
  public synchronized Meta stamp(Meta meta) {
    Long given = meta.clockOffset();
    long metaOffset = given != null ? given : offsetAt(meta.time());
    return meta.withTime(meta.time(), metaOffset == 0 ? null : metaOffset);
  }

  private long offsetAt(Instant time) {
    Instant now = readAndDetectStep();
    Step last = lastStep;
    if (last == null || monotonic() - last.at() > LATE_COMMAND_WINDOW_MILLIS) {
      return offset;
    }
    // Pick the offset, from before or after the step, under which the time is closer to now.
    long age = Duration.between(time, now).toMillis();
    return Math.abs(age + last.offsetBefore() - offset) < Math.abs(age)
        ? last.offsetBefore()
        : offset;
  }

  /** Returns the wall-clock time, and updates the offset if the clock was stepped. */
  private Instant readAndDetectStep() {
    long before = monotonic();
    Instant now = wall.instant();
    long after = monotonic();
    Long knownBase = base;
    // A thread that was delayed between the readings would see a step where there is none.
    if (after - before > MIN_STEP_MILLIS / 10) {
      return knownBase == null ? now : Instant.ofEpochMilli(after + knownBase + offset);
    }
    long jump = knownBase == null ? 0 : now.toEpochMilli() - (before + knownBase + offset);
    if (Math.abs(jump) > MIN_STEP_MILLIS) {
      LOG.warn(
          "the leader's clock has moved {} by {} s; delays keep their length",
          jump < 0 ? "back" : "forward",
          Math.round(Math.abs(jump) / 1000.0));
      lastStep = new Step(before, offset);
      offset += jump;
    }
    return now;
  }

  private long monotonic() {
    return Math.floorDiv(monotonicNanos.getAsLong(), 1_000_000);
  }
}
