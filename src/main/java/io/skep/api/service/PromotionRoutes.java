package io.skep.api.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.command.admission.CanaryRules;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.PromoteCanaries;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import io.skep.model.spec.fault.SpecFaults;
import io.skep.model.stack.StackSpec;
import io.skep.state.SwarmView;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Promotes the canaries of a service or of a whole stack, so that the update continues. */
public final class PromotionRoutes {
  /** The body field in which access control maps service IDs to the revisions it authorized. */
  public static final String JUDGED = "judged";

  private final Gate gate;

  public PromotionRoutes(Gate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes.post("/skep/v1/services/{id}/promote", handler(PromotionRoutes::service));
    routes.post("/skep/v1/stacks/{name}/promote", handler(PromotionRoutes::stack));
  }

  private Handler handler(Mutations.OfObject promotion) {
    Handler handler = Mutations.ofObject(gate, EntityKind.SERVICE, promotion);
    return gate.changing(handler, handler);
  }

  /** Returns the services of a stack whose canaries await promotion, sorted by name. */
  public static List<ServiceId> waitingIn(SwarmView view, String stack) {
    return view.services().entrySet().stream()
        .filter(each -> each.getValue().value().awaitsPromotion())
        .filter(
            each ->
                each.getValue()
                    .value()
                    .spec()
                    .label(StackSpec.NAMESPACE)
                    .equals(Optional.of(stack)))
        .sorted(Comparator.comparing(each -> each.getValue().value().name()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static CompletionStage<ApiResponse> service(
      ActiveSwarm swarm, ApiRequest request, String asked) {
    String named = request.query().text("revision");
    if (!named.matches("\\d{0,18}")) {
      throw new ApiException(
          400, "revision: " + SpecFaults.quoted(named) + " (expected: a number)");
    }
    SwarmView view = swarm.view().current();
    ServiceId id = ObjectLookup.service(view, asked).id();
    if (!named.isEmpty()) {
      require(view, id, new PromoteCanaries(Long.parseLong(named)));
    }
    return promote(swarm, view, request, List.of(id));
  }

  private static CompletionStage<ApiResponse> stack(
      ActiveSwarm swarm, ApiRequest request, String stack) {
    SwarmView view = swarm.view().current();
    JsonNode judged = judged(request);
    List<ServiceId> ids =
        waitingIn(view, stack).stream()
            .filter(id -> judged.isMissingNode() || judged.has(id.value()))
            .toList();
    if (ids.isEmpty()) {
      throw new ApiException(404, "no canaries wait in stack " + SpecFaults.quoted(stack));
    }
    return promote(swarm, view, request, ids);
  }

  private static JsonNode judged(ApiRequest request) {
    return request.jsonOrEmpty().path(JUDGED);
  }

  /** Promotes the services; checks all first, so that none is promoted if one is rejected. */
  private static CompletionStage<ApiResponse> promote(
      ActiveSwarm swarm, SwarmView view, ApiRequest request, List<ServiceId> ids) {
    ObjectNode result = Json.object();
    ArrayNode promoted = result.putArray("promoted");
    JsonNode judged = judged(request);
    Map<ServiceId, PromoteCanaries> commands = new LinkedHashMap<>();
    for (ServiceId id : ids) {
      Service service = view.service(id).orElseThrow().value();
      var command = new PromoteCanaries(judged.path(id.value()).asLong(service.revision()));
      require(view, id, command);
      commands.put(id, command);
      promoted
          .addObject()
          .put("id", id.value())
          .put("name", service.name())
          .put("revision", service.revision());
    }
    if (request.isDryRun()) {
      return CompletableFuture.completedStage(
          ApiResponse.json(200, ApprovalHeader.announced(request, result.put("dryRun", true))));
    }
    Meta meta = ErrorResponses.meta(request);
    return CompletableFuture.allOf(
            commands.entrySet().stream()
                .map(each -> swarm.commands().service(each.getKey(), each.getValue(), meta))
                .map(stage -> stage.thenAccept(ErrorResponses::requireDone).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> ApiResponse.json(200, result));
  }

  private static void require(SwarmView view, ServiceId id, PromoteCanaries command) {
    Service service = view.service(id).orElseThrow().value();
    if (new ServiceDecider(id.value()).decide(service, command)
        instanceof Decision.Refused<ServiceEvent> refused) {
      throw ErrorResponses.of(refused.why());
    }
    ErrorResponses.require(CanaryRules.againstPromotion(view, id));
  }
}
