package io.skep.whatif;

import io.skep.entity.task.SchedulingRound;
import io.skep.model.Meta;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Adjusts the times of recorded events so that they increase in log order, for a simulated replay
 * of the log. An event has the time of its command, and commands can overtake each other, but the
 * managers made their decisions in log order.
 */
final class LogTimes {
  /** The minimum gap between events; it fits a scheduling round's placements, 1 ns apart. */
  private static final Duration MIN_GAP = Duration.ofNanos(10_000);

  private final long firstIndex;
  private final List<Instant> times = new ArrayList<>();

  /** Starts from the log index and the time at which the recorded period begins. */
  LogTimes(long firstIndex, Instant start) {
    this.firstIndex = firstIndex;
    times.add(start);
  }

  /** Returns a copy of the next event whose time is after that of the previous event. */
  LoggedEvent adjust(LoggedEvent event) {
    Meta meta = event.recorded().meta();
    Instant earliest = times.getLast().plus(MIN_GAP);
    Instant time = meta.time().isBefore(earliest) ? earliest : meta.time();
    while (firstIndex + times.size() <= event.index()) {
      times.add(time);
    }
    return new LoggedEvent(
        event.index(),
        event.persistenceId(),
        new Recorded<>(new Meta(time, meta.principal(), meta.cause()), event.recorded().event()));
  }

  /** Returns the time of a placement: just after the last event that its scheduling round saw. */
  Instant placementTime(SchedulingRound round) {
    // seen() is that event's index; turn() is the task's position within the round.
    return times
        .get(Math.clamp(round.seen() - firstIndex, 0, times.size() - 1))
        .plusNanos(1L + round.turn());
  }
}
