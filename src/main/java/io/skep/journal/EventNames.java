package io.skep.journal;

import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The names of events, as they are stored. They never change. */
public final class EventNames {
  private static final String TERM_OPENED = "term-opened"; // a new leader has begun its Raft term

  /** Shown for an event whose content the retention policy has deleted; never stored. */
  private static final String EMPTIED = "content-removed";

  private EventNames() {}

  public static String of(Object event) {
    return switch (event) {
      case TermOpened opened -> TERM_OPENED;
      case EmptiedEvent emptied -> EMPTIED;
      default -> EventManifests.of(event.getClass()).name();
    };
  }

  /** Returns the version of the event's stored format, from 1. */
  public static int version(Object event) {
    return event instanceof TermOpened || event instanceof EmptiedEvent
        ? 1
        : EventManifests.of(event.getClass()).version();
  }

  /** Returns the event types of a kind of entity, keyed by name. */
  public static SortedMap<String, Class<?>> ofKind(EntityKind kind) {
    SortedMap<String, Class<?>> types = new TreeMap<>(Map.of(EMPTIED, EmptiedEvent.class));
    EventManifests.ofKind(kind).forEach(each -> types.put(each.getValue().name(), each.getKey()));
    if (kind == EntityKind.TERM) {
      types.put(TERM_OPENED, TermOpened.class);
    }
    return types;
  }

  public static Set<String> all() {
    Set<String> names = new TreeSet<>(EventManifests.typesByName().keySet());
    names.add(TERM_OPENED);
    names.add(EMPTIED);
    return names;
  }
}
