package io.skep.entity.retention;

import io.skep.entity.Decider;
import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Records each horizon of removed content once; its state is the newest event. Such a horizon never
 * moves back. The record of a piece of the archive may be repeated, and then the last one counts.
 */
public final class RetentionDecider implements Decider<HistoryEvent, HistoryEvent, HistoryEvent> {
  @Override
  public Decision<HistoryEvent> decide(@Nullable HistoryEvent state, HistoryEvent command) {
    return state instanceof HistoryRemoved && command.index() <= state.index()
        ? Decision.nothing()
        : Decision.accept(command);
  }

  @Override
  public HistoryEvent apply(@Nullable HistoryEvent state, HistoryEvent event, Meta meta) {
    return event;
  }
}
