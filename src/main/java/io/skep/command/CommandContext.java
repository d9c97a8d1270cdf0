package io.skep.command;

import io.skep.model.Meta;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The state of a leader that its commands are decided with.
 *
 * @param view the view of this manager
 * @param committed the index of the last committed event
 * @param trouble why the journal accepts no writes at present; empty if it does
 * @param limits what clients may ask for
 * @param stamp completes the metadata of a command, see {@link SwarmClock#stamp}
 */
public record CommandContext(
    LiveView view,
    LongSupplier committed,
    Supplier<Optional<String>> trouble,
    Limits limits,
    UnaryOperator<Meta> stamp) {}
