package io.skep.audit.trail;

import io.skep.audit.history.EventHistory;
import io.skep.model.Cause;
import io.skep.model.EmptiedEvent;
import io.skep.state.LoggedEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds the API request that caused an event, directly or through other events. Caches the requests
 * of the latest events, because most causes are recent, and reads older causes from the log. Not
 * thread-safe.
 */
final class RequestFinder {
  private static final int CACHE_SIZE = 10_000;

  private final EventHistory history;
  private final Map<Long, String> cache =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, String> eldest) {
          return size() > CACHE_SIZE;
        }
      };

  RequestFinder(EventHistory history) {
    this.history = history;
  }

  /** Returns the request's ID; "" if an event in the chain was deleted or erased ("emptied"). */
  String find(LoggedEvent event) {
    String request = search(event);
    cache.put(event.index(), request);
    return request;
  }

  private String search(LoggedEvent event) {
    LoggedEvent effect = event;
    while (true) {
      if (effect.recorded().event() instanceof EmptiedEvent) {
        return "";
      }
      Cause cause = effect.recorded().meta().cause();
      OptionalLong index = cause.eventIndex();
      if (index.isEmpty()) {
        return cause.requestId().orElse("");
      }
      String request = cache.get(index.getAsLong());
      if (request != null) {
        return request;
      }
      Optional<LoggedEvent> earlier = history.get(index.getAsLong());
      if (earlier.isEmpty() || earlier.get().index() >= effect.index()) {
        return "";
      }
      effect = earlier.get();
    }
  }
}
