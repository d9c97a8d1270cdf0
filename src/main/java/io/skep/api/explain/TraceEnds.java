package io.skep.api.explain;

import io.skep.api.http.ApiException;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.diagnosis.network.TraceEnd;
import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves the source and destination of a network trace from the names that the user typed. */
record TraceEnds(SwarmView view) {
  private static final Pattern PORT = Pattern.compile(":(\\d{1,5})(?:/(tcp|udp|sctp))?");
  private static final int SHORTEST_ID = 4;

  /** Resolves the source. A service resolves to its newest task, preferring running tasks. */
  TraceEnd from(String asked) {
    if (asked.equals("outside")) {
      return new TraceEnd.Outside();
    }
    TraceEnd end = find(asked);
    return end instanceof TraceEnd.OfService(ServiceId id)
        ? task(id).orElseThrow(() -> new ApiException(404, "service " + asked + " has no tasks"))
        : end;
  }

  /** Resolves the destination: a port such as {@code :80/tcp}, a task, service or container. */
  TraceEnd to(String asked) {
    Matcher port = PORT.matcher(asked);
    return port.matches()
        ? new TraceEnd.OfPort(
            port.group(2) == null ? "tcp" : port.group(2), Long.parseLong(port.group(1)))
        : find(asked);
  }

  /** Returns the newest task of the service with this name; empty if there is none. */
  static Optional<TaskId> newest(SwarmView view, String service) {
    return view.tasks().entrySet().stream()
        .filter(entry -> entry.getValue().value().serviceName().equals(service))
        .max(Comparator.comparing(entry -> entry.getValue().value().createdAt()))
        .map(Map.Entry::getKey);
  }

  private Optional<TraceEnd> task(ServiceId service) {
    return view.tasks().entrySet().stream()
        .filter(entry -> entry.getValue().value().serviceId().equals(service))
        .max(
            Comparator.comparing(
                    (Map.Entry<TaskId, Versioned<Task>> entry) ->
                        entry.getValue().value().state() == TaskState.RUNNING)
                .thenComparing(entry -> entry.getValue().value().createdAt()))
        .map(entry -> new TraceEnd.OfTask(entry.getKey()));
  }

  private TraceEnd find(String asked) {
    Optional<TaskId> slot = new DisplayNames(view).taskIn(asked);
    if (slot.isPresent()) {
      return new TraceEnd.OfTask(slot.get());
    }
    return container(asked)
        .or(() -> found(() -> new TraceEnd.OfService(ObjectLookup.service(view, asked).id())))
        .or(() -> found(() -> new TraceEnd.OfTask(ObjectLookup.task(view, asked).id())))
        .orElseThrow(
            () -> new ApiException(404, "no task, service or container is called " + asked));
  }

  /** Finds a standalone container by name or id prefix, or a task by its container's id prefix. */
  private Optional<TraceEnd> container(String asked) {
    boolean isId = asked.length() >= SHORTEST_ID;
    Optional<TraceEnd> plain =
        NetworkFeed.all(view).tasks().stream()
            .filter(each -> each.service().isEmpty())
            .filter(
                each -> each.name().equals(asked) || (isId && each.container().startsWith(asked)))
            .map(TaskEndpoint::id)
            .findFirst()
            .map(TraceEnd.OfContainer::new);
    return plain.or(
        () ->
            view.tasks().entrySet().stream()
                .filter(entry -> isId && containerId(entry.getValue().value()).startsWith(asked))
                .findFirst()
                .map(entry -> new TraceEnd.OfTask(entry.getKey())));
  }

  private static String containerId(Task task) {
    var container = task.status().containerStatus();
    String id = container == null ? null : container.containerId();
    return id == null ? "" : id;
  }

  private interface Lookup {
    TraceEnd find();
  }

  /** Returns empty on a 404. Other errors, such as an ambiguous name, propagate. */
  private static Optional<TraceEnd> found(Lookup lookup) {
    try {
      return Optional.of(lookup.find());
    } catch (ApiException e) {
      if (e.status() == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
