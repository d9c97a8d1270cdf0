package io.skep.whatif;

import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Iterator;

/**
 * The period of the event log that a what-if analysis replays. {@code view} is the swarm's state at
 * the start; {@code events} are in order and can be read only once.
 */
public record RecordedPeriod(
    SwarmView view, Instant start, Instant end, Iterator<LoggedEvent> events) {}
