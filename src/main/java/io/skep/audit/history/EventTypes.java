package io.skep.audit.history;

import io.skep.journal.EventNames;
import io.skep.model.EntityKind;
import io.skep.state.LoggedEvent;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;

/** Selects events by kind ({@code node}) or name ({@code service-created}); all if empty. */
public record EventTypes(Set<String> types) implements Predicate<LoggedEvent> {
  /** Throws {@link IllegalArgumentException} for an unknown type. */
  public EventTypes {
    types = Set.copyOf(types);
    for (String type : types) {
      if (!isKind(type) && !EventNames.all().contains(type)) {
        throw new IllegalArgumentException(
            "type: %s (expected: one of %s, or one of %s)"
                .formatted(type, Arrays.toString(EntityKind.values()), EventNames.all()));
      }
    }
  }

  public static EventTypes of(Collection<String> types) {
    return new EventTypes(Set.copyOf(types));
  }

  private static boolean isKind(String type) {
    return Arrays.stream(EntityKind.values()).anyMatch(kind -> kind.toString().equals(type));
  }

  @Override
  public boolean test(LoggedEvent event) {
    return types.isEmpty()
        || types.contains(event.kind().toString())
        || types.contains(EventNames.of(event.recorded().event()));
  }
}
