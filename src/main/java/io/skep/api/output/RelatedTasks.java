package io.skep.api.output;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.entity.task.TaskEvent;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Adds to a response of {@code skep why}, which explains the chain of events behind a change, the
 * tasks whose saved output the client may request. The output itself is not included, because
 * reading it needs another permission.
 */
public final class RelatedTasks {
  private RelatedTasks() {}

  /**
   * Adds the fields {@code service}, {@code tasks} (the tasks in the chain and the tasks they
   * replaced) and {@code output} (whether the client may read their output). Adds nothing unless
   * the chain is about a service or a task.
   *
   * @param chain not empty; the event being explained comes first
   * @param viewBefore returns the swarm's state just before the event with a given log index
   */
  public static void addTo(
      ObjectNode response,
      SwarmView currentView,
      List<LoggedEvent> chain,
      LongFunction<SwarmView> viewBefore,
      Rights rights) {
    Optional<String> service = serviceId(currentView, chain.getFirst(), viewBefore);
    if (service.isEmpty()) {
      return;
    }
    Set<String> ids = new LinkedHashSet<>();
    for (LoggedEvent event : chain) {
      if (event.kind() == EntityKind.TASK) {
        ids.add(event.id());
      }
      if (event.recorded().event() instanceof TaskEvent.TaskCreated created
          && created.replaces() != null) {
        ids.add(created.replaces().value());
      }
    }
    ArrayNode tasks = response.put("service", service.get()).putArray("tasks");
    ids.forEach(tasks::add);
    response.put(
        "output",
        currentView
            .service(new ServiceId(service.get()))
            .map(each -> Immutable.sortedOrEmpty(each.value().spec().labels()))
            .map(labels -> rights.allows(new Action(Verb.LOGS, Kind.SERVICE, labels)))
            .map(allowed -> allowed ? "readable" : "denied")
            .orElse("removed"));
  }

  private static Optional<String> serviceId(
      SwarmView currentView, LoggedEvent subject, LongFunction<SwarmView> viewBefore) {
    if (subject.kind() != EntityKind.TASK) {
      return Optional.of(subject.id()).filter(_ -> subject.kind() == EntityKind.SERVICE);
    }
    TaskId id = new TaskId(subject.id());
    return currentView
        .task(id)
        .or(() -> viewBefore.apply(subject.index()).task(id))
        .map(task -> task.value().serviceId().value());
  }
}
