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
 * can keep delays at their length across a step.
 *
 * <p>The steady time is the host's monotonic time plus a base. A follower learns the base from
 * arriving events, so that it can continue the steady time as leader. A manager that has not
 * learned it trusts its own clock, unless that is behind the log. Times are milliseconds.
 * Thread-safe.
 */
public final class SwarmClock implements InstantSource {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmClock.class);

  /** Smaller differences are measurement errors, not clock steps. */
  private static final long SMALLEST_STEP = 1_000;

  /** How far apart two events must arrive to show that they are live, not a catch-up. */
  private static final long FRESH_APART = 2_000;

  /** With a larger backlog, events are old even if they are read as fast as they were written. */
  private static final long MOST_UNREAD = 1_000;

  private static final int ARRIVALS = 16;

  /** For how long after a step a command may still arrive with a time from before the step. */
  private static final long LATE_COMMANDS = 60_000;

  private final InstantSource wall;
  private final LongSupplier nanos;
  private final LongConsumer keeper;
  private final Deque<Arrival> arrivals = new ArrayDeque<>();
  private @Nullable Long base;
  private @Nullable Long keptBase;
  private boolean leads;
  private long offset;
  private @Nullable Step step;
  private @Nullable SwarmView shifted;

  private record Arrival(long at, long base) {
    /** Whether the two events arrived about as far apart as they occurred, unlike in a catch-up. */
    boolean keepsPaceWith(Arrival earlier) {
      long apart = at - earlier.at;
      return apart >= FRESH_APART && Math.abs(base - earlier.base) <= apart / 4;
    }
  }

  private record Step(long at, long offsetBefore) {}

  /**
   * Creates the clock of a manager that has just started.
   *
   * @param nanos the monotonic time, in nanoseconds
   * @param known the base saved by an earlier process with the same monotonic clock
   * @param keeper saves the base whenever it changes
   */
  public SwarmClock(
      InstantSource wall, LongSupplier nanos, OptionalLong known, LongConsumer keeper) {
    this.wall = wall;
    this.nanos = nanos;
    this.keeper = keeper;
    this.base = known.isPresent() ? known.getAsLong() : null;
    this.keptBase = base;
  }

  /** Creates a clock that saves no base for the next process. */
  public SwarmClock(InstantSource wall, LongSupplier nanos) {
    this(wall, nanos, OptionalLong.empty(), _ -> {});
  }

  /** Returns the wall-clock time. */
  @Override
  public Instant instant() {
    return wall.instant();
  }

  /**
   * Learns the steady time from events that have just arrived.
   *
   * @param length the index of the last event in this manager's log
   */
  public synchronized void observe(List<LoggedEvent> events, long length) {
    Meta last =
        events.reversed().stream()
            .filter(ClockShift::hasClock)
            .map(event -> event.recorded().meta())
            .findFirst()
            .orElse(null);
    if (leads || last == null || length - events.getLast().index() > MOST_UNREAD) {
      return;
    }
    long now = monotonic();
    long steady = last.time().toEpochMilli() - Objects.requireNonNullElse(last.clockOffset(), 0L);
    Arrival arrival = new Arrival(now, steady - now);
    if (arrivals.stream().anyMatch(arrival::keepsPaceWith)) {
      // An event arrives after it occurred, so the highest base is the most accurate.
      setBase(arrivals.stream().mapToLong(Arrival::base).reduce(arrival.base(), Math::max));
    }
    if (arrivals.isEmpty() || now - arrivals.getLast().at() >= FRESH_APART / 4) {
      arrivals.addLast(arrival);
    }
    if (arrivals.size() > ARRIVALS) {
      arrivals.removeFirst();
    }
  }

  /** Starts a term as leader; the view must have all events of earlier terms. */
  public synchronized void lead(SwarmView view) {
    leads = true;
    arrivals.clear();
    step = null;
    offset = view.clockOffset();
    long now = monotonic();
    long own = wall.millis() - offset - now;
    long least = ClockShift.latest(view).toEpochMilli() - offset - now;
    long learned = Math.max(least, Objects.requireNonNullElse(base, own));
    setBase(Math.abs(learned - own) > SMALLEST_STEP ? learned : own);
  }

  /** Ends the term as leader. */
  public synchronized void follow() {
    leads = false;
    shifted = null;
  }

  private void setBase(long next) {
    base = next;
    if (keptBase == null || Math.abs(next - keptBase) > SMALLEST_STEP / 2) {
      keptBase = next;
      keeper.accept(next);
    }
  }

  /** Returns the current time on a clock with this offset, such as that of a view. */
  public synchronized Instant instant(long wanted) {
    Instant now = read();
    return now.plusMillis(wanted - offset);
  }

  /** Returns the view shifted to the wall clock, even if no event was written since a step. */
  public synchronized SwarmView present(SwarmView view) {
    var _ = read();
    if (view.clockOffset() == offset) {
      shifted = null;
      return view;
    }
    SwarmView last = shifted;
    if (last == null || last.index() != view.index() || last.clockOffset() != offset) {
      last = ClockShift.to(view, offset);
      shifted = last;
    }
    return last;
  }

  /** Returns the metadata with the offset that the clock had at its time; 0 is stored as null. */
  public synchronized Meta stamp(Meta meta) {
    Long given = meta.clockOffset();
    long its = given != null ? given : offsetAt(meta.time());
    return meta.at(meta.time(), its == 0 ? null : its);
  }

  private long offsetAt(Instant time) {
    Instant now = read();
    Step last = step;
    if (last == null || monotonic() - last.at() > LATE_COMMANDS) {
      return offset;
    }
    long age = Duration.between(time, now).toMillis();
    return Math.abs(age + last.offsetBefore() - offset) < Math.abs(age)
        ? last.offsetBefore()
        : offset;
  }

  /** Returns the wall-clock time, and updates the offset if the clock was stepped. */
  private Instant read() {
    long before = monotonic();
    Instant now = wall.instant();
    long after = monotonic();
    Long known = base;
    // A thread that was delayed between the readings would see a step where there is none.
    if (after - before > SMALLEST_STEP / 10) {
      return known == null ? now : Instant.ofEpochMilli(after + known + offset);
    }
    long by = known == null ? 0 : now.toEpochMilli() - (before + known + offset);
    if (Math.abs(by) > SMALLEST_STEP) {
      LOG.warn(
          "the leader's clock has moved {} by {} s; delays keep their length",
          by < 0 ? "back" : "forward",
          Math.round(Math.abs(by) / 1000.0));
      step = new Step(before, offset);
      offset += by;
    }
    return now;
  }

  private long monotonic() {
    return Math.floorDiv(nanos.getAsLong(), 1_000_000);
  }
}
