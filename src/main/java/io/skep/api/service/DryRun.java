package io.skep.api.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.SpecDiff;
import io.skep.command.admission.LimitRules;
import io.skep.command.admission.ServiceRules;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.model.Decision;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.data.DataRisks;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Handles service requests with {@code ?dryRun=true}: shows what a command would change and where
 * each task would be placed. The real rules run on a copy of the swarm's state; nothing is written.
 */
public final class DryRun {
  private static final int MILLIS_PER_SECOND = 1000;

  private final SwarmView view;
  private final ServiceId id;
  private final @Nullable Service before;
  private final Forecast.Outcome outcome;

  private DryRun(SwarmView view, ServiceId id, @Nullable Service before, Forecast.Outcome outcome) {
    this.view = view;
    this.id = id;
    this.before = before;
    this.outcome = outcome;
  }

  /** Responds with 200, or refuses the request just as the command itself would be refused. */
  static CompletionStage<ApiResponse> respond(
      ActiveSwarm swarm, ServiceId id, ServiceCommand command, ApiRequest request) {
    SwarmView view = swarm.view().current();
    Service before = view.service(id).map(Versioned::value).orElse(null);
    ServiceSpec spec = ServiceRules.specAfter(view, id, command);
    Map<ServiceId, ServiceSpec> specs = spec == null ? Map.of() : Map.of(id, spec);
    specs
        .values()
        .forEach(
            each ->
                ErrorResponses.throwIfRejected(
                    LimitRules.checkPerService(swarm.limits(), view, id, each)));
    List<ServiceEvent> events = events(view, id, before, command);
    return swarm
        .queryPools()
        .submit(
            QueryPools.Kind.PLANS,
            request,
            () -> {
              ErrorResponses.throwIfRejected(
                  LimitRules.checkSwarmTotals(swarm.limits(), view, specs));
              Forecast.Outcome outcome =
                  Forecast.of(
                      view,
                      id,
                      events,
                      ErrorResponses.commandMeta(request),
                      () -> new TaskId(swarm.ids().next()),
                      swarm.queryPools().planBudget(request));
              SecretMasking masking = SecretMasking.unlessRevealed(request.query().flag("reveal"));
              return ApiResponse.json(
                  200,
                  ApprovalHeader.markIfApprovalNeeded(
                      request, new DryRun(view, id, before, outcome).json(masking)));
            });
  }

  /** Describes how another change, such as a node's drain, would affect a service's tasks. */
  public static ObjectNode effects(SwarmView view, ServiceId id, Forecast.Outcome outcome) {
    Service service = view.service(id).orElseThrow().value();
    return new DryRun(view, id, service, outcome)
        .json(SecretMasking.ON)
        .retain("service", "moves", "tasks", "seconds", "whole");
  }

  private static List<ServiceEvent> events(
      SwarmView view, ServiceId id, @Nullable Service before, ServiceCommand command) {
    ServiceRules.of(view, id, command)
        .check(view)
        .ifPresent(
            why -> {
              throw ErrorResponses.of(why);
            });
    return switch (new ServiceDecider(id.value())
        .decide(before, ServiceRules.forStorageFormat(view, command))) {
      case Decision.Accepted<ServiceEvent> accepted -> accepted.events();
      case Decision.Refused<ServiceEvent> refused -> throw ErrorResponses.of(refused.rejection());
    };
  }

  private ObjectNode json(SecretMasking masking) {
    Service after = outcome.finalView().service(id).map(Versioned::value).orElseThrow();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("dryRun", true);
    json.put("viewIndex", view.index());
    ObjectNode service = json.putObject("service");
    if (before != null) {
      service.put("id", id.value());
    }
    service.put("name", after.name());
    ObjectNode revision = json.putObject("revision");
    revision.put("from", before == null ? 0 : before.revision());
    revision.put("to", before == null ? 1 : Math.min(after.revision(), before.revision() + 1));
    ServiceSpec specBefore = before == null ? null : before.spec();
    JsonNode from =
        specBefore == null ? JsonNodeFactory.instance.objectNode() : DockerMapper.tree(specBefore);
    JsonNode to = DockerMapper.tree(after.spec());
    json.set("changes", SpecDiff.of(from, to));
    if (specBefore != null) {
      List<Difference> differences = Differences.of(masking, view).between(from, to);
      json.put("told", Difference.summary(differences)); // The changes in one line, for people.
      json.set("differences", Difference.json(differences));
    }
    json.set("moves", startsAndStops());
    json.set("tasks", tasks());
    DataRisks.planWarnings(view, after.spec())
        .forEach(warning -> json.withArrayProperty("warnings").add(warning));
    UpdateStatus status = after.updateStatus();
    if (status != null) {
      json.put("updateStatus", status.state());
    }
    json.put("seconds", seconds(outcome.duration()));
    json.put("whole", outcome.converged()); // False if the simulation was cut short.
    // Canaries are trial tasks of a new spec; promoting them updates the other tasks too.
    boolean promotes =
        after.canaries() != null
            && !after.awaitsPromotion()
            && (before == null || !Objects.equals(before.canaries(), after.canaries()));
    json.put(
        "assumes",
        "nodes stay as they are; tasks start and stop at once and do not fail"
            + (promotes ? "; the canaries are promoted" : ""));
    return json;
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / (double) MILLIS_PER_SECOND;
  }

  private ArrayNode startsAndStops() {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    for (Forecast.Action action : outcome.actions()) {
      ObjectNode json = array.addObject();
      boolean start = action.kind() == Forecast.Action.Kind.START;
      json.put("after", seconds(action.delay())); // Since the change.
      json.put("action", start ? "start" : "stop");
      json.put("slot", action.slot());
      if (action.canary()) {
        json.put("canary", true);
      }
      if (view.tasks().containsKey(action.task())) {
        json.put("task", action.task().value());
      }
      writeNode(json, action.node());
      if (!action.volumesLeftBehind().isEmpty()) {
        json.put("warning", LeftData.describe(action.volumesLeftBehind()));
        ArrayNode left = json.putArray("leftBehind");
        for (LeftData each : action.volumesLeftBehind()) { // local volumes on the old node
          left.addObject()
              .put("volume", each.volume())
              .put("node", each.node().value())
              .put("hostname", each.hostname())
              .put("why", each.why())
              .put("olderCopy", each.olderCopy());
        }
      }
    }
    return array;
  }

  /** The tasks that the service would have in the end: kept, new, and waiting for a node. */
  private ArrayNode tasks() {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    outcome.finalView().tasksOf(id).stream()
        .flatMap(
            task ->
                outcome
                    .finalView()
                    .task(task)
                    .map(entry -> Map.entry(task, entry.value()))
                    .stream())
        .filter(task -> task.getValue().isWanted()) // its desired state is to run
        .sorted(
            Comparator.comparingLong((Map.Entry<TaskId, Task> task) -> task.getValue().slot())
                .thenComparing(task -> String.valueOf(task.getValue().nodeId())))
        .forEach(task -> writeTask(array.addObject(), task.getKey(), task.getValue()));
    return array;
  }

  private void writeTask(ObjectNode json, TaskId task, Task finalState) {
    boolean exists = view.tasks().containsKey(task);
    boolean pending = finalState.state() == TaskState.PENDING;
    json.put("slot", finalState.slot());
    if (outcome.finalView().service(id).orElseThrow().value().isCanary(finalState.revision())) {
      json.put("canary", true);
    }
    json.put("action", pending ? "wait" : exists ? "keep" : "start");
    if (exists) {
      json.put("task", task.value());
    }
    if (pending && finalState.status().err() != null) {
      json.put("error", finalState.status().err());
    }
    writeNode(json, finalState.nodeId());
  }

  private void writeNode(ObjectNode json, @Nullable NodeId node) {
    if (node != null) {
      json.put("node", node.value());
      json.put("name", new DisplayNames(view).node(node));
      json.put(
          "hostname",
          view.node(node).map(entry -> ObjectLookup.hostname(entry.value())).orElse(""));
    }
  }
}
