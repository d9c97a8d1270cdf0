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
 * Selects the events that a subscriber gets. Events of subscriptions are not among them, as each
 * acknowledgement would then lead to an event that has to be acknowledged. Neither are those whose
 * content was removed.
 */
public final class SubscribedEvents implements Predicate<LoggedEvent> {
  private final EventTypes types;
  private final EventFilter filter;

  /** Creates it for events that are tested in the order of the log. */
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
                selection.commands() ? EventFilter.Part.COMMANDS : EventFilter.Part.ALL),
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
