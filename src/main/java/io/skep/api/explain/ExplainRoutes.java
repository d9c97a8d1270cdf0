package io.skep.api.explain;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.HistoryErrors;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.NamedObject;
import io.skep.automation.CronPlanner;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.scheduler.PlacementReplay;
import io.skep.scheduler.Scheduler;
import io.skep.scheduler.Verdict;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /skep/v1/tasks/{id}/explain}: why a task was placed on its node, or why it is not
 * placed. For a placed task, the scheduler's decision is replayed from the journal, with the state
 * at that time; for a waiting task, the current state is used. A {@link Verdict} is the scheduler's
 * evaluation of one node, and the "horizon" is where the complete history begins.
 */
public record ExplainRoutes(ManagerGate gate, Executor diskExecutor) {
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/tasks/{id}/explain", gate.consistentRead(this::explain));
  }

  private CompletionStage<ApiResponse> explain(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    String nameOrId = request.variable("id");
    return CompletableFuture.supplyAsync(
        () -> ApiResponse.json(200, explain(swarm, nameOrId, request)), diskExecutor);
  }

  private static ObjectNode explain(ActiveSwarm swarm, String nameOrId, ApiRequest request) {
    SwarmView current = swarm.view().current();
    String id =
        new DisplayNames(current)
            .newestTaskInSlot(nameOrId)
            .or(() -> TraceEndResolver.newestTask(current, nameOrId))
            .map(TaskId::value)
            .orElse(nameOrId);
    SwarmHistory history = swarm.history().cancellableBy(request);
    HistoryLookup lookup = new HistoryLookup(history, current);
    NamedObject named =
        lookup
            .find(List.of(EntityKind.TASK), id)
            .orElseGet(
                () ->
                    lookup.object(
                        EntityKind.TASK,
                        lookup
                            .find(List.of(EntityKind.SERVICE), id)
                            .flatMap(service -> newestTaskId(swarm, history, service))
                            .orElse(id)));
    SwarmView view = current;
    if (named.isRemoved()) {
      HistoryErrors.requireRetained(current, named.lastIndex() - 1);
      view =
          swarm
              .view()
              .at(
                  named.lastIndex() - 1,
                  after -> history.eventsAfter(after, SwarmHistory.PAGE_SIZE));
    }
    long horizon = current.horizon().index();
    DisplayNames displayNames = new DisplayNames(view);
    ObjectLookup.Found<TaskId, Task> found = ObjectLookup.task(view, named.id());
    Task task = found.value();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("task", found.id().value());
    json.put("name", displayNames.task(found.id(), task));
    json.put("service", task.serviceName());
    json.put("slot", task.slot());
    json.put("state", String.valueOf(task.state()));
    json.put("message", task.status().message());
    if (task.status().err() != null) {
      json.put("error", task.status().err());
    }
    json.set("networks", new NetworkUseJson(view).ofTask(task));
    view.service(task.serviceId())
        .ifPresent(entry -> addSchedule(json, entry.value(), request.receivedAt()));
    Optional<LoggedEvent> assigned =
        findAssignment(swarm, found.id())
            // A cron job is still explained if its last placement is older than the history
            // horizon.
            .filter(event -> !json.has("schedule") || lastSeenIndex(event) >= horizon);
    if (assigned.isEmpty()) {
      json.put("source", "present");
      List<Verdict> now = Scheduler.of(view).explain(task, request.receivedAt());
      json.set("nodes", nodes(now, null));
      return json;
    }
    LoggedEvent event = assigned.get();
    json.put("source", "journal");
    json.set("decision", decision(event));
    json.set("nodes", nodes(verdicts(swarm, event, request), task.nodeId()));
    return json;
  }

  /** Returns the ID of the newest task of a service, even if the service has been removed. */
  private static Optional<String> newestTaskId(
      ActiveSwarm swarm, SwarmHistory history, NamedObject service) {
    SwarmView view = swarm.view().current();
    if (service.isRemoved()) {
      HistoryErrors.requireRetained(view, service.lastIndex() - 1);
      view =
          swarm
              .view()
              .at(
                  service.lastIndex() - 1,
                  after -> history.eventsAfter(after, SwarmHistory.PAGE_SIZE));
    }
    return TraceEndResolver.newestTask(view, service.name()).map(TaskId::value);
  }

  private static void addSchedule(ObjectNode json, Service service, Instant now) {
    service
        .schedule()
        .ifPresent(
            schedule -> {
              Optional<Instant> next = CronPlanner.nextRun(service, now);
              json.putObject("schedule")
                  .put("cron", schedule.text())
                  .put("timezone", schedule.zone().getId())
                  .put("nextRun", next.map(Instant::toString).orElse(null))
                  .put("overdue", next.filter(now::isAfter).isPresent());
            });
  }

  private static List<Verdict> verdicts(
      ActiveSwarm swarm, LoggedEvent assigned, ApiRequest request) {
    HistoryErrors.requireRetained(swarm.view().current(), lastSeenIndex(assigned));
    return PlacementReplay.verdicts(assigned, new JournalStates(swarm, request))
        .orElseThrow(
            () -> new ApiException(404, "the journal no longer holds what led to this placement"));
  }

  /** Returns the index of the last event that the scheduler had seen when it placed the task. */
  private static long lastSeenIndex(LoggedEvent event) {
    return event.recorded().event() instanceof TaskAssigned assigned && assigned.round() != null
        ? assigned.round().seen()
        : event.index() - 1;
  }

  /** Past states of the swarm, computed from the nearest snapshot on this manager. */
  private record JournalStates(ActiveSwarm swarm, ApiRequest request)
      implements PlacementReplay.History {
    @Override
    public SwarmView before(long index, Instant time) {
      return swarm.view().snapshotBefore(index, time);
    }

    @Override
    public Iterator<LoggedEvent> after(long index) {
      return swarm.history().cancellableBy(request).streamAfter(index).iterator();
    }
  }

  private static Optional<LoggedEvent> findAssignment(ActiveSwarm swarm, TaskId id) {
    return swarm
        .history()
        .of(EntityKind.TASK.persistenceId(id.value()))
        .filter(event -> event.recorded().event() instanceof TaskAssigned)
        .findFirst();
  }

  private static ObjectNode decision(LoggedEvent event) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("index", event.index());
    json.put("time", event.recorded().meta().time().toString());
    json.put("cause", event.recorded().meta().cause().toString());
    if (event.recorded().event() instanceof TaskAssigned assigned) {
      json.put("node", assigned.nodeId().value());
      boolean exact = assigned.round() != null; // the replay needs the scheduling round
      json.put("exact", exact);
      if (assigned.round() != null) {
        json.put("seen", assigned.round().seen()); // the last event that the scheduler had seen
        json.put("turn", assigned.round().turn()); // the task's position in that round
      }
    }
    return json;
  }

  private static ArrayNode nodes(List<Verdict> verdicts, @Nullable NodeId chosen) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    int rank = 0;
    for (Verdict verdict : verdicts) {
      ObjectNode json = array.addObject();
      json.put("id", verdict.node().value());
      json.put("hostname", verdict.hostname());
      json.put("fits", verdict.fits());
      if (verdict.fits()) {
        json.put("rank", ++rank);
      }
      json.put("chosen", verdict.node().equals(chosen));
      ArrayNode checks = json.putArray("filters");
      for (Verdict.Check check : verdict.checks()) {
        ObjectNode checkJson = checks.addObject();
        checkJson.put("filter", check.filter());
        checkJson.put("passes", check.passes());
        if (check.reason() != null) {
          checkJson.put("reason", check.reason());
        }
      }
      json.set("ranking", ranking(verdict));
    }
    return array;
  }

  /** The criteria by which nodes are ranked, most important first. */
  private static ObjectNode ranking(Verdict verdict) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode branches = json.putArray("spread");
    for (Verdict.Branch branch : verdict.branches()) {
      branches
          .addObject()
          .put("preference", branch.preference())
          .put("value", branch.value())
          .put("tasks", branch.tasks());
    }
    json.put("recentFailures", verdict.recentFailures());
    json.put("tasksOfService", verdict.tasksOfService());
    json.put("tasks", verdict.tasks());
    return json;
  }
}
