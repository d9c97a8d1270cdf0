package io.skep.command;

import io.skep.model.Meta;
import io.skep.state.ClockShift;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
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
 * <p>The steady time is the host's monotonic time plus a base. A follower learns the base by asking
 * another manager, so that it can continue the steady time as leader. A manager that has not
 * learned it trusts its own clock, unless that is behind the log. Times are milliseconds.
 * Thread-safe.
 */
public final class SwarmClock implements InstantSource {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmClock.class);

  /** Smaller differences are measurement errors, not clock steps. */
  private static final long MIN_STEP_MILLIS = 1_000;

  /** For how long after a step a command may still arrive with a time from before the step. */
  private static final long LATE_COMMAND_WINDOW_MILLIS = 60_000;

  private final InstantSource wall;
  private final LongSupplier monotonicNanos;
  private final LongConsumer baseSaver;
  private @Nullable Long base;
  private @Nullable Long savedBase;
  private boolean isLeader;
  private long offset; // wall-clock time minus steady time
  private @Nullable Step lastStep;
  private @Nullable SwarmView shiftedView;

  /** The steady time when a manager was asked, and the wall-clock offset in that manager's view. */
  public record Reading(long steadyTime, long offset) {}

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

  /** Whether this manager knows the steady time. */
  public synchronized boolean isSynchronized() {
    return base != null;
  }

  /** Answers another manager's request for the steady time; empty if this one does not know it. */
  public synchronized Optional<Reading> read(SwarmView view) {
    return Optional.ofNullable(base).map(it -> new Reading(monotonic() + it, view.clockOffset()));
  }

  /**
   * Call this before sending a request for the steady time, and pass the answer to the result. The
   * leader ignores an answer.
   */
  public Consumer<Reading> beginRequest() {
    long sentAt = monotonic();
    return reading -> synchronize(reading, sentAt);
  }

  /**
   * The reading was taken between the request and the answer, which gives a range for the base. A
   * base in that range is kept, so a slow answer does no harm. Otherwise the lowest is taken, which
   * ends no delay early.
   */
  private synchronized void synchronize(Reading reading, long sentAt) {
    long now = monotonic();
    long minBase = reading.steadyTime() - now;
    long maxBase = reading.steadyTime() - sentAt;
    long current = Objects.requireNonNullElse(base, wall.millis() - reading.offset() - now);
    if (!isLeader) {
      setBase(minBase <= current && current <= maxBase ? current : minBase);
    }
  }

  /** Starts a term as leader; the view must have all events of earlier terms. */
  public synchronized void becomeLeader(SwarmView view) {
    isLeader = true;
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
