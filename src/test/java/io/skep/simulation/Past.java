package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Witness} has noted.
 *
 * @param views the state after each write, by the index of its last event
 */
record Past(NavigableMap<Long, SwarmView> views, List<LoggedEvent> events, List<Restore> restores) {
  LoggedEvent event(long index) {
    return events.get((int) index - 1);
  }

  Instant time(long index) {
    return event(index).recorded().meta().time();
  }

  /** Returns the state before the write that has this event. */
  SwarmView before(long index) {
    return views.lowerEntry(index).getValue();
  }

  /** Returns the state after the write that has this event. */
  SwarmView after(long index) {
    return views.ceilingEntry(index).getValue();
  }

  /** Returns the index of the last event of a random write, from this event on. */
  long anyFrom(long first, RandomGenerator random) {
    return views.ceilingKey(random.nextLong(first, events.size() + 1L));
  }

  /** Returns the name of each service that ever existed, by its id. */
  Map<ServiceId, String> services() {
    Map<ServiceId, String> names = new LinkedHashMap<>();
    for (LoggedEvent event : events) {
      ServiceId id = new ServiceId(event.id());
      after(event.index()).service(id).ifPresent(it -> names.put(id, it.value().name()));
    }
    return names;
  }

  static @Nullable Task task(SwarmView view, TaskId id) {
    return view.task(id).map(Versioned::value).orElse(null);
  }

  static @Nullable Service service(SwarmView view, ServiceId id) {
    return view.service(id).map(Versioned::value).orElse(null);
  }

  static @Nullable Node node(SwarmView view, @Nullable NodeId id) {
    return id == null ? null : view.node(id).map(Versioned::value).orElse(null);
  }

  /** Returns the state of the service's update; empty if it has none. */
  static String update(@Nullable Service service) {
    return service == null || service.updateStatus() == null ? "" : service.updateStatus().state();
  }
}
