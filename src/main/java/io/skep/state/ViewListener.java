package io.skep.state;

import io.skep.model.EntityKind;
import java.util.List;
import java.util.Set;

/** Called for each batch of events, in order, once the view contains them. Must not block. */
@FunctionalInterface
public interface ViewListener {
  /** Handles the events that led to this view. */
  void changed(SwarmView view, List<LoggedEvent> events);

  /** Returns a listener that passes on only the batches that may change one of these kinds. */
  static ViewListener of(Set<EntityKind> kinds, ViewListener listener) {
    return (view, events) -> {
      for (LoggedEvent event : events) {
        if (kinds.contains(event.kind()) || event.isJump()) {
          listener.changed(view, events);
          return;
        }
      }
    };
  }
}
