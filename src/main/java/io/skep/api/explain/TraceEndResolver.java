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
record TraceEndResolver(SwarmView view) {
  private static final Pattern PORT = Pattern.compile(":(\\d{1,5})(?:/(tcp|udp|sctp))?");
  private static final int MIN_ID_PREFIX_LENGTH = 4;

  /** A service resolves to its newest task, preferring running tasks. */
  TraceEnd source(String name) {
    if (name.equals("outside")) {
      return new TraceEnd.ExternalClient();
    }
    TraceEnd end = find(name);
    return end instanceof TraceEnd.OfService(ServiceId id)
        ? preferredTask(id)
            .orElseThrow(() -> new ApiException(404, "service " + name + " has no tasks"))
        : end;
  }

  /** Resolves the destination: a port such as {@code :80/tcp}, a task, service or container. */
  TraceEnd destination(String name) {
    Matcher port = PORT.matcher(name);
    return port.matches()
        ? new TraceEnd.OfPort(
            port.group(2) == null ? "tcp" : port.group(2), Long.parseLong(port.group(1)))
        : find(name);
  }

  static Optional<TaskId> newestTask(SwarmView view, String service) {
    return view.tasks().entrySet().stream()
        .filter(entry -> entry.getValue().value().serviceName().equals(service))
        .max(Comparator.comparing(entry -> entry.getValue().value().createdAt()))
        .map(Map.Entry::getKey);
  }

  private Optional<TraceEnd> preferredTask(ServiceId service) {
    return view.tasks().entrySet().stream()
        .filter(entry -> entry.getValue().value().serviceId().equals(service))
        .max(
            Comparator.comparing(
                    (Map.Entry<TaskId, Versioned<Task>> entry) ->
                        entry.getValue().value().state() == TaskState.RUNNING)
                .thenComparing(entry -> entry.getValue().value().createdAt()))
        .map(entry -> new TraceEnd.OfTask(entry.getKey()));
  }

  private TraceEnd find(String name) {
    Optional<TaskId> slot = new DisplayNames(view).newestTaskInSlot(name);
    if (slot.isPresent()) {
      return new TraceEnd.OfTask(slot.get());
    }
    return container(name)
        .or(() -> tryLookup(() -> new TraceEnd.OfService(ObjectLookup.service(view, name).id())))
        .or(() -> tryLookup(() -> new TraceEnd.OfTask(ObjectLookup.task(view, name).id())))
        .orElseThrow(
            () -> new ApiException(404, "no task, service or container is called " + name));
  }

  /** Finds a standalone container by name or id prefix, or a task by its container's id prefix. */
  private Optional<TraceEnd> container(String name) {
    boolean mayBeId = name.length() >= MIN_ID_PREFIX_LENGTH;
    Optional<TraceEnd> standalone =
        NetworkFeed.fullState(view).tasks().stream()
            .filter(each -> each.service().isEmpty()) // standalone containers are listed as tasks
            .filter(
                each -> each.name().equals(name) || (mayBeId && each.container().startsWith(name)))
            .map(TaskEndpoint::id)
            .findFirst()
            .map(TraceEnd.OfContainer::new);
    return standalone.or(
        () ->
            view.tasks().entrySet().stream()
                .filter(entry -> mayBeId && containerId(entry.getValue().value()).startsWith(name))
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
  private static Optional<TraceEnd> tryLookup(Lookup lookup) {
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
