package io.skep.entity.subscription;

import io.skep.model.Immutable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events that a subscriber wants: those that match all criteria. A null field matches all.
 *
 * @param service the ID or name of a service; also selects its tasks
 * @param principal who caused the event, such as {@code alice}
 * @param types kinds of objects or names of events, such as {@code node} or {@code service-created}
 * @param commands whether to select only the events that users caused directly
 */
public record EventSelection(
    @Nullable String service,
    @Nullable String principal,
    @Nullable List<String> types,
    boolean commands) {
  public EventSelection {
    types = Immutable.list(types);
  }
}
