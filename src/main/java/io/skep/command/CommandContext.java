package io.skep.command;

import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The state of a leader that its commands are decided with.
 *
 * @param view the view of this manager
 * @param committed the index of the last committed event
 * @param trouble why the journal accepts no writes at present; empty if it does
 * @param limits what clients may ask for
 */
public record CommandContext(
    LiveView view, LongSupplier committed, Supplier<Optional<String>> trouble, Limits limits) {
  /** A context with the default limits. */
  public CommandContext(LiveView view, LongSupplier committed, Supplier<Optional<String>> trouble) {
    this(view, committed, trouble, Limits.DEFAULT);
  }
}
