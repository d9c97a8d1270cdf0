package io.skep.entity.retention;

import io.skep.entity.Decider;
import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Decides which history retention events to store; its state is the newest one. After a {@link
 * HistoryRemoved}, an event must have a higher index. Archive events may repeat; the last applies.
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
