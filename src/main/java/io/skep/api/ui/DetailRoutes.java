package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.api.access.AllowedActions;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.health.Verdicts;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.RollbackTarget;
import io.skep.diagnosis.verdict.ConstraintMatches;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.service.Service;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Data for the dashboard: a service's health, and which services use which other objects. */
public record DetailRoutes(ManagerGate gate, Function<Principal, Rights> rights) {
  public void addTo(Router.Builder routes) {
    routes
        .get("/skep/v1/services/{id}/health", jsonHandler(this::serviceHealth))
        .get(
            "/skep/v1/resources",
            jsonHandler(
                (request, view) ->
                    new ResourceUsers(view, rights.apply(request.principal())).json()));
  }

  private Handler jsonHandler(BiFunction<ApiRequest, SwarmView, ObjectNode> render) {
    return gate.onThisNode(
        gate.withView(
            (request, view) ->
                gate.activeSwarm()
                    .queryPools()
                    .submit(
                        QueryPools.Kind.OVERVIEWS,
                        request,
                        () -> ApiResponse.json(200, render.apply(request, view.get())))));
  }

  /** Returns a service's health as JSON; "may" lists the actions that the client is allowed. */
  private ObjectNode serviceHealth(ApiRequest request, SwarmView view) {
    ObjectLookup.Found<ServiceId, Service> found =
        ObjectLookup.service(view, request.variable("id"));
    ServiceSpec spec = found.value().spec();
    ServiceHealth health = ServiceHealth.of(view, found.id(), gate.effectiveTime(request, view));
    ConstraintMatches matches = ConstraintMatches.of(view, spec.taskTemplate());
    ObjectNode json =
        Json.object()
            .put("id", found.id().value())
            .put("name", found.value().name())
            .put("nodes", matches.available()); // ready and active
    json.set("health", Verdicts.json(health.verdict()));
    ArrayNode constraints = json.putArray("constraints");
    matches
        .constraints()
        .forEach(
            each ->
                constraints
                    .addObject()
                    .put("constraint", each.constraint())
                    .put("nodes", each.available()));
    AllowedActions.of(view, spec, rights.apply(request.principal()))
        .forEach(json.putArray("may")::add);
    if (health.verdict().needsAttention()) {
      Rights clientRights = rights.apply(request.principal());
      // Offer the last revision that was rolled out successfully.
      RollbackTarget.of(gate.activeSwarm().history().cancellableBy(request), view, found.id())
          .filter(
              target ->
                  clientRights.allows(Overview.readAction(Kind.SERVICE, target.spec().labels())))
          .ifPresent(target -> json.put("rollbackTo", target.number()));
    }
    addProcess(json, Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::containerSpec));
    return json;
  }

  /** Adds the environment variables and the command, with credentials masked. */
  private static void addProcess(ObjectNode json, Optional<ContainerSpec> container) {
    ArrayNode env = json.putArray("env");
    for (String variable : container.map(ContainerSpec::env).orElse(List.of())) {
      String[] parts = variable.split("=", 2);
      String value = parts.length < 2 ? "" : parts[1];
      String maskedValue = SecretMasking.ON.maskValue(parts[0], value);
      env.addObject()
          .put("name", parts[0])
          .put("value", maskedValue)
          .put("masked", !maskedValue.equals(value));
    }
    List<String> commandLine =
        new ArrayList<>(container.map(ContainerSpec::command).orElse(List.of()));
    commandLine.addAll(container.map(ContainerSpec::args).orElse(List.of()));
    SecretMasking.ON.maskCommand(commandLine).forEach(json.putArray("command")::add);
  }
}
