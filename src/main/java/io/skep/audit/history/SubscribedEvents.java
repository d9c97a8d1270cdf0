package io.skep.audit.history;

import io.skep.entity.subscription.EventSelection;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.state.LoggedEvent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Selects the events that are delivered to a subscriber. Excludes events whose content was erased,
 * and events about subscriptions, because each acknowledgement would otherwise cause another event
 * to acknowledge.
 */
public final class SubscribedEvents implements Predicate<LoggedEvent> {
  private final EventTypes types;
  private final EventFilter filter;

  /** Creates a filter, which must be given the events in log order. */
  public SubscribedEvents(EventSelection selection, EventHistory history) {
    this.types = EventTypes.of(Objects.requireNonNullElse(selection.types(), List.of()));
    this.filter =
        new EventFilter(
            new EventFilter.Query(
                Optional.ofNullable(selection.service()),
                Optional.empty(),
                Optional.ofNullable(selection.principal()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                // only events that clients caused directly
                selection.commands() ? EventFilter.Category.COMMANDS : EventFilter.Category.ALL),
            history);
  }

  @Override
  public boolean test(LoggedEvent event) {
    return event.kind() != EntityKind.SUBSCRIPTION
        && !(event.recorded().event() instanceof EmptiedEvent)
        && types.test(event)
        && filter.test(event);
  }
}
