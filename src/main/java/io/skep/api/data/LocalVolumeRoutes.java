package io.skep.api.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.BoundedNumber;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.inventory.NodeInventories;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.data.DataEvent;
import io.skep.model.DataHost;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.display.PlainText;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.DataPolicy;
import io.skep.orchestrator.data.BackupRestore;
import io.skep.orchestrator.data.DataRepairs;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The routes that list the local volumes of services, and repair them after a loss of data: a slot
 * (replica) can start empty, be restored from a backup, or "return" to an old copy of its volume. A
 * record describes one volume on one host, and its users are the slots that have mounted it. A
 * survey is a node's report on its volumes.
 */
public record LocalVolumeRoutes(ManagerGate gate) {
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);

  public void addTo(Router.Builder routes) {

    routes.get("/skep/v1/data", gate.onThisNode(gate.withView(this::list)));
    routes.post("/skep/v1/data/prune", gate.onLeader(new CopyPruning(gate)));
    routes.post(
        "/skep/v1/services/{id}/data/start-empty",
        repairHandler(Set.of("slot"), (repairs, body) -> repairs.startEmpty(slot(body))));
    routes.post(
        "/skep/v1/services/{id}/data/accept",
        repairHandler(Set.of(), (repairs, _) -> repairs.acceptLosses()));
    routes.get("/skep/v1/services/{id}/data/restore", gate.consistentRead(this::planRestore));
    routes.post(
        "/skep/v1/services/{id}/data/restore",
        repairHandler(
            Set.of("run"),
            (repairs, body) ->
                new BackupRestore(repairs.data(), repairs.service()).finish(restoreTaskId(body))));
    routes.post(
        "/skep/v1/services/{id}/data/return",
        repairHandler(
            Set.of("slot", "to"),
            (repairs, body) ->
                repairs.revertToCopy(
                    slot(body),
                    body.has("to")
                        ? ObjectLookup.node(repairs.data().view(), body.path("to").asText()).id()
                        : null)));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> viewSupplier) {
    LocalData data = new LocalData(viewSupplier.get());
    String service = request.query().text("service");
    Predicate<SlotUse> isVisible =
        user ->
            (service.isEmpty() || service.equals(user.service()))
                && request.canRead(
                    Kind.SERVICE,
                    data.service(user.service())
                        .map(it -> Immutable.sortedOrEmpty(it.spec().labels()))
                        .orElse(null));
    List<VolumeRecord> records =
        (service.isEmpty() ? data.all() : data.recordsOf(service))
            .stream().filter(record -> record.users().stream().anyMatch(isVisible)).toList();
    if (!service.isEmpty()
        && records.isEmpty()
        && data.service(service)
            .filter(
                it -> request.canRead(Kind.SERVICE, Immutable.sortedOrEmpty(it.spec().labels())))
            .isEmpty()) {
      throw new ApiException(404, "service " + service + " not found");
    }
    CompletionStage<Map<NodeId, VolumeSurvey>> surveys =
        request.query().flag("sizes") && !records.isEmpty()
            ? new VolumeSurveys(gate)
                .query(request.principal(), data, records.stream(), true)
                .exceptionally(_ -> Map.of())
            : CompletableFuture.completedStage(Map.of());
    return surveys.thenApply(
        sizes -> {
          ObjectNode json =
              Json.object()
                  .put("defaultPolicy", DataPolicy.labelValue(data.view().defaultDataPolicy()));
          json.putArray("volumes").addAll(new DataJson(data, sizes).list(records, isVisible));
          return ApiResponse.json(200, json);
        });
  }

  private CompletionStage<ApiResponse> planRestore(ApiRequest request) {
    LocalData data = localData(gate.activeSwarm());
    BackupRestore restore =
        new BackupRestore(data, ObjectLookup.service(data.view(), request.variable("id")).value());
    String to = request.query().text("to");
    long slot = BoundedNumber.of(request.query(), "slot", 1, Integer.MAX_VALUE).orElse(0);
    return switch (restore.plan(
        slot == 0 ? null : slot, to.isEmpty() ? null : ObjectLookup.node(data.view(), to).id())) {
      case BackupRestore.Refused(String reason) -> throw new ApiException(409, reason);
      case BackupRestore.Plan plan ->
          CompletableFuture.completedStage(
              ApiResponse.json(
                  200,
                  new DataJson(data, Map.of()).restorePlan(plan, restore.findRestoreTask(plan))));
    };
  }

  private static TaskId restoreTaskId(JsonNode body) {
    String id = body.path("run").asText();
    if (!id.matches("[a-z0-9]{1,64}")) {
      throw new ApiException(400, "run: " + PlainText.quoted(id) + " (expected: the ID of a task)");
    }
    return new TaskId(id);
  }

  /** Rejects unknown fields, because a misspelt one would widen the command to all slots. */
  static JsonNode parseBody(ApiRequest request, Set<String> fields) {
    JsonNode body = request.jsonOrEmpty();
    if (!body.isObject()
        || !body.propertyStream().allMatch(field -> fields.contains(field.getKey()))) {
      throw new ApiException(
          400,
          "invalid body (expected: an object with at most the fields "
              + new TreeSet<>(fields)
              + ")");
    }
    return body;
  }

  private static @Nullable Long slot(JsonNode body) {
    JsonNode slot = body.path("slot");
    if (!slot.isMissingNode()
        && !(slot.isIntegralNumber() && slot.canConvertToLong() && slot.asLong() >= 0)) {
      throw new ApiException(
          400, "slot: " + PlainText.quoted(slot.toString()) + " (expected: a number from 0)");
    }
    return slot.isMissingNode() ? null : slot.asLong();
  }

  /** Returns the local volumes; throws if the swarm is not yet upgraded to record them. */
  static LocalData localData(ActiveSwarm swarm) {
    SwarmView view = swarm.view().current();
    if (!view.supports(Feature.VOLUME_RECORDS)) {
      throw ErrorResponses.of(Feature.VOLUME_RECORDS.unsupportedRejection());
    }
    return new LocalData(view);
  }

  private Handler repairHandler(
      Set<String> fields, BiFunction<DataRepairs, JsonNode, DataRepairs.Plan> planner) {
    return gate.onLeader(
        Mutations.handlerFor(
            gate,
            EntityKind.SERVICE,
            (swarm, request, nameOrId) -> {
              LocalData data = localData(swarm);
              DataRepairs.Plan plan =
                  planner.apply(
                      new DataRepairs(data, ObjectLookup.service(data.view(), nameOrId).value()),
                      parseBody(request, fields));
              if (!plan.refusal().isEmpty()) {
                throw new ApiException(409, plan.refusal());
              }
              CompletionStage<Void> done = CompletableFuture.completedStage(null);
              for (DataEvent event : plan.events()) {
                done =
                    done.thenCompose(
                            _ ->
                                event instanceof DataEvent.SlotsReturned it
                                    ? restoreCopies(swarm, request, it)
                                    : CompletableFuture.completedStage(event))
                        .thenCompose(
                            finalEvent ->
                                request.isDryRun()
                                    ? CompletableFuture.completedStage(null)
                                    : recordEvent(swarm, request, finalEvent));
              }
              ObjectNode response = Json.object().put("dryRun", request.isDryRun());
              plan.effects().forEach(response.putArray("effects")::add);
              return done.thenApply(_ -> ApiResponse.json(200, response));
            }));
  }

  static CompletionStage<Void> recordEvent(ActiveSwarm swarm, ApiRequest request, DataEvent event) {
    return swarm
        .commands()
        .recordVolumeData(swarm.ids().next(), event, ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone);
  }

  /** Checks that the old copies have files, and has their node give them their volumes' names. */
  private CompletionStage<DataEvent> restoreCopies(
      ActiveSwarm swarm, ApiRequest request, DataEvent.SlotsReturned event) {
    Map<String, String> copies = new TreeMap<>();
    event.volumes().forEach(each -> copies.put(each.copy(), each.volume()));
    Map<String, String> replaced = new ConcurrentHashMap<>();
    CompletionStage<Void> done =
        new VolumeSurveys(gate)
            .query(
                request.principal(),
                localData(swarm),
                copies.keySet().stream().map(name -> VolumeRecord.of(name, event.host())),
                false)
            .thenAccept(
                surveys -> {
                  VolumeSurvey survey = surveys.get(event.host().id());
                  if (survey == null
                      || survey.volumes().stream().anyMatch(VolumeSurvey.Volume::empty)) {
                    throw new ApiException(
                        409,
                        "%s does not show files in volume %s"
                            .formatted(
                                event.host().hostname(), String.join(" and ", copies.keySet())));
                  }
                });
    for (Map.Entry<String, String> copy : copies.entrySet()) {
      if (!request.isDryRun() && !copy.getKey().equals(copy.getValue())) {
        AgentQuestion command =
            new AgentQuestion.RestoreCopy(
                copy.getKey(), copy.getValue(), swarm.ids().next().substring(0, 12));
        done =
            done.thenCompose(_ -> sendCommand(swarm, event.host(), command))
                .thenAccept(replaced::putAll);
      }
    }
    return done.thenApply(
        _ -> new DataEvent.SlotsReturned(event.host(), event.volumes(), replaced));
  }

  /** Runs a command on a node; returns the backup names of replaced volumes. Fails with 409. */
  static CompletionStage<Map<String, String>> sendCommand(
      ActiveSwarm swarm, DataHost host, AgentQuestion command) {
    return NodeInventories.askAgent(swarm, host.id(), command, COMMAND_TIMEOUT)
        .thenApply(
            answer ->
                switch (answer) {
                  case AgentAnswer.VolumesChanged changed when changed.error().isEmpty() ->
                      changed.setAside();
                  case AgentAnswer.VolumesChanged changed ->
                      throw new ApiException(409, host.hostname() + ": " + changed.error());
                  case AgentAnswer.Unable(String reason) ->
                      throw new ApiException(409, host.hostname() + ": " + reason);
                  default ->
                      throw new ApiException(409, host.hostname() + ": it gives no usable answer");
                });
  }
}
