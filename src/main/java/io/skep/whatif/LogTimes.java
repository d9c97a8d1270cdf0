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
 * Gives the recorded events times that have the order of the log. An event has the time of its
 * command, and commands overtake each other; but decisions were made on the log.
 */
final class LogTimes {
  /** Leaves room for the turns of a scheduling round. */
  private static final Duration STEP = Duration.ofNanos(10_000);

  private final long first;
  private final List<Instant> times = new ArrayList<>();

  /** Begins with the index and the time of the view at the start. */
  LogTimes(long first, Instant start) {
    this.first = first;
    times.add(start);
  }

  /** Returns the next event, with a time after that of the one before it. */
  LoggedEvent next(LoggedEvent event) {
    Meta meta = event.recorded().meta();
    Instant earliest = times.getLast().plus(STEP);
    Instant time = meta.time().isBefore(earliest) ? earliest : meta.time();
    while (first + times.size() <= event.index()) {
      times.add(time);
    }
    return new LoggedEvent(
        event.index(),
        event.persistenceId(),
        new Recorded<>(new Meta(time, meta.principal(), meta.cause()), event.recorded().event()));
  }

  /** Returns the moment at which a task had its turn: after the last event that the round saw. */
  Instant of(SchedulingRound round) {
    return times
        .get(Math.clamp(round.seen() - first, 0, times.size() - 1))
        .plusNanos(1L + round.turn());
  }
}
