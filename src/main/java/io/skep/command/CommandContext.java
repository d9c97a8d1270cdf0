package io.skep.command;

import io.skep.model.Meta;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The parts of the leader that are needed to decide on commands.
 *
 * @param view this manager's view of the swarm's state
 * @param commitIndex the index of the last committed event
 * @param journalProblem why the event journal currently accepts no writes; empty if it does
 * @param limits the size and count limits for clients' commands
 * @param addClockOffset adds to a command's metadata the total by which the clock has been
 *     corrected, see {@link SwarmClock#stamp}
 */
public record CommandContext(
    LiveView view,
    LongSupplier commitIndex,
    Supplier<Optional<String>> journalProblem,
    Limits limits,
    UnaryOperator<Meta> addClockOffset) {}
