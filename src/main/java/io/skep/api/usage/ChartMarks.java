package io.skep.api.usage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.audit.difference.Differences;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.RepeatedSpecs;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.RestartHistory;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;

/** Collects the markers on a usage chart: the deploys and task failures since the chart's start. */
final class ChartMarks {
  /** For each kind separately, so that a crash loop cannot hide the deploy that caused it. */
  private static final int MAX_MARKS = 300;

  private final SwarmView view;
  private final Instant from;
  private final TreeMap<Instant, String> deploys = new TreeMap<>();
  private final TreeMap<Instant, String> failures = new TreeMap<>();

  ChartMarks(SwarmView view, Instant from) {
    this.view = view;
    this.from = from;
  }

  /**
   * Marks a service's spec changes and task failures. Failures of deleted tasks come from the
   * restart history, unless the restart policy reruns completed tasks, which is no failure.
   */
  ChartMarks markService(ServiceId id, EntityEvents events) {
    markDeploys(events);
    List<Task> tasks = tasks(view.tasksOf(id));
    if (tasks.stream().noneMatch(Task::isPeriodicRun)) {
      markRestarts(id);
    }
    for (Task task : tasks) {
      if (task.replaces() != null && view.task(task.replaces()).isPresent()) {
        failures.remove(task.createdAt()); // The replaced task gives a more detailed mark.
      }
    }
    tasks.forEach(this::markFailure);
    return this;
  }

  private void markRestarts(ServiceId id) {
    DisplayNames names = new DisplayNames(view);
    view.restarts()
        .getOrDefault(id, HashTreePMap.<Slot, RestartHistory>empty())
        .forEach(
            (slot, history) -> {
              NodeId node = slot.node();
              String text =
                  names.service(id)
                      + "."
                      + (node == null ? slot.number() : names.node(node))
                      + " has ended";
              history.restarts().stream()
                  .filter(from::isBefore)
                  .forEach(time -> failures.put(time, text));
            });
  }

  private void markDeploys(EntityEvents events) {
    Iterator<Recorded<?>> newestFirst =
        events
            .<Recorded<?>>backwardsFrom(
                events.lastSequenceNr(),
                Math.max(1, events.lastSequenceNr() - MAX_MARKS),
                stored -> Optional.of(LoggedEvents.of(stored).recorded()))
            .filter(each -> RepeatedSpecs.specOf(each.event()).isPresent())
            .iterator();
    Recorded<?> change = newestFirst.hasNext() ? newestFirst.next() : null;
    while (change != null && change.meta().time().isAfter(from)) {
      Recorded<?> previousChange = newestFirst.hasNext() ? newestFirst.next() : null;
      ServiceSpec previousSpec =
          previousChange == null
              ? null
              : RepeatedSpecs.specOf(previousChange.event()).orElseThrow();
      String text = deployText(change.event(), previousSpec);
      if (!text.isEmpty()
          && !RepeatedSpecs.isNoOp(
              previousSpec, RepeatedSpecs.specOf(change.event()).orElseThrow())) {
        deploys.put(change.meta().time(), text);
      }
      change = previousChange;
    }
  }

  /** Marks the failures and rolling updates of the given services' tasks on a node. */
  ChartMarks markNode(NodeId id, Set<String> services) {
    for (Task task : tasks(view.tasksOn(id))) {
      if (services.contains(task.serviceId().value())) {
        markFailure(task);
        if (task.isMadeByUpdate()) {
          deploys.put(task.createdAt(), task.serviceName() + " revision " + task.revision());
        }
      }
    }
    return this;
  }

  private List<Task> tasks(Set<TaskId> ids) {
    return ids.stream().flatMap(id -> view.task(id).stream()).map(Versioned::value).toList();
  }

  private void markFailure(Task task) {
    Instant ended = task.endedAt();
    if (ended != null
        && view.service(task.serviceId())
            .filter(it -> task.hasFailed(it.value().spec()))
            .isPresent()) {
      String error = Objects.requireNonNullElse(task.status().err(), task.state().toString());
      failures.put(ended, task.slotName() + ": " + error);
    }
  }

  /** Returns the text of an event's deploy mark; empty if the application is unchanged. */
  private String deployText(Object event, @Nullable ServiceSpec old) {
    return switch (event) {
      case ServiceEvent.ServiceCreated _ -> "created";
      case ServiceEvent.ServiceRolledBack _ -> "rolled back";
      case ServiceEvent.ServiceUpdated updated when updated.changesApplication() ->
          "updated: " + describeChange(old, updated.spec());
      default -> "";
    };
  }

  /**
   * Returns the new image, or else the names of the changed fields. Leaves out the old values,
   * because the service may have belonged to another team then.
   */
  private String describeChange(@Nullable ServiceSpec old, ServiceSpec spec) {
    List<String> fields =
        old == null || !old.image().equals(spec.image())
            ? List.of()
            : Differences.of(SecretMasking.ON, view).between(old, spec).stream()
                .map(each -> each.field().split(" ", 2)[0])
                .distinct()
                .toList();
    return fields.isEmpty() ? spec.image().replaceFirst("@.*", "") : String.join(", ", fields);
  }

  ArrayNode json() {
    ArrayNode json = Json.object().arrayNode();
    Stream.concat(marks("deploy", deploys), marks("failure", failures))
        .sorted(Comparator.comparingLong(mark -> mark.path("time").asLong()))
        .forEach(json::add);
    return json;
  }

  private Stream<ObjectNode> marks(String kind, NavigableMap<Instant, String> all) {
    return all.tailMap(from, false).descendingMap().entrySet().stream()
        .limit(MAX_MARKS)
        .map(
            each ->
                Json.object()
                    .put("time", each.getKey().toEpochMilli())
                    .put("kind", kind)
                    .put("text", each.getValue()));
  }
}
