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
 * A manager's time of day, and its offset from the swarm's steady time, which no step of any clock
 * changes. The leader stores the offset with each event; {@link ClockShift} says what for.
 *
 * <p>The steady time is the host's monotonic time plus a base. A follower learns the base from the
 * events that arrive, so it can go on from there when it leads. A manager that has not learned it
 * trusts its own clock, unless that is behind the log. All numbers are milliseconds. Thread-safe.
 */
public final class SwarmClock implements InstantSource {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmClock.class);

  /** Smaller differences are errors of measurement. */
  private static final long SMALLEST_STEP = 1_000;

  /** How far apart two events must arrive to show that they are fresh. */
  private static final long FRESH_APART = 2_000;

  /** Events before so many others are old, even if they are read as fast as they were written. */
  private static final long MOST_UNREAD = 1_000;

  private static final int ARRIVALS = 16;

  /** For how long after a step a command may still arrive with a time from before it. */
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
    /** Whether both came about as far apart as they happened, which they do not in a catch-up. */
    boolean keepsPaceWith(Arrival earlier) {
      long apart = at - earlier.at;
      return apart >= FRESH_APART && Math.abs(base - earlier.base) <= apart / 4;
    }
  }

  private record Step(long at, long offsetBefore) {}

  /**
   * Creates the clock of a manager that has just started.
   *
   * @param nanos the monotonic time
   * @param known the base from an earlier process with the same monotonic time
   * @param keeper is told the base when that changes
   */
  public SwarmClock(
      InstantSource wall, LongSupplier nanos, OptionalLong known, LongConsumer keeper) {
    this.wall = wall;
    this.nanos = nanos;
    this.keeper = keeper;
    this.base = known.isPresent() ? known.getAsLong() : null;
    this.keptBase = base;
  }

  /** Creates a clock that keeps nothing for the next process. */
  public SwarmClock(InstantSource wall, LongSupplier nanos) {
    this(wall, nanos, OptionalLong.empty(), _ -> {});
  }

  /** Returns the time of day. */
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
      // An event arrives after it has happened, so the highest base is the nearest to the truth.
      setBase(arrivals.stream().mapToLong(Arrival::base).reduce(arrival.base(), Math::max));
    }
    if (arrivals.isEmpty() || now - arrivals.getLast().at() >= FRESH_APART / 4) {
      arrivals.addLast(arrival);
    }
    if (arrivals.size() > ARRIVALS) {
      arrivals.removeFirst();
    }
  }

  /** Begins a term with a view that has all events of earlier ones. */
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

  /** Ends the term. */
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

  /** Returns the present time by the clock with this offset, such as that of a view. */
  public synchronized Instant instant(long wanted) {
    Instant now = read();
    return now.plusMillis(wanted - offset);
  }

  /** Returns the view by the time of day, even if no event has been written since a step. */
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

  /** Returns the metadata to store: with the offset of the clock that gave its time, unless 0. */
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

  /** Returns the time of day, and updates the offset if the clock has been set. */
  private Instant read() {
    long before = monotonic();
    Instant now = wall.instant();
    long after = monotonic();
    Long known = base;
    // A thread that was held up between the readings would see a step where there is none.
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
