package io.skep.entity.retention;

import io.skep.entity.Decider;
import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * The decider of history retention; its state is its newest event. A {@link HistoryRemoved} is
 * stored only if it advances the index. Archive events may be repeated, and the last one applies.
 */
public final class RetentionDecider implements Decider<HistoryEvent, HistoryEvent, HistoryEvent> {
  @Override
  public Decision<HistoryEvent> decide(@Nullable HistoryEvent state, HistoryEvent command) {
    return state instanceof HistoryRemoved && command.index() <= state.index()
        ? Decision.noChange()
        : Decision.accept(command);
  }

  @Override
  public HistoryEvent apply(@Nullable HistoryEvent state, HistoryEvent event, Meta meta) {
    return event;
  }
}
