package io.skep.whatif;

import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Iterator;

/**
 * The period of the event log that a what-if analysis replays.
 *
 * @param view the swarm state at the start
 * @param events all events from the start to the end, in order; can be read only once
 */
public record RecordedPeriod(
    SwarmView view, Instant start, Instant end, Iterator<LoggedEvent> events) {}
