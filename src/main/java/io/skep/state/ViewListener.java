package io.skep.state;

import io.skep.model.EntityKind;
import java.util.List;
import java.util.Set;

/** Receives each batch of events in order, with the resulting state (view). Must not block. */
@FunctionalInterface
public interface ViewListener {
  void changed(SwarmView view, List<LoggedEvent> events);

  /** Wraps a listener so that it gets only the batches that may change an entity of these kinds. */
  static ViewListener of(Set<EntityKind> kinds, ViewListener listener) {
    return (view, events) -> {
      for (LoggedEvent event : events) {
        if (kinds.contains(event.kind()) || event.isArchivePlaceholder()) {
          listener.changed(view, events);
          return;
        }
      }
    };
  }
}
