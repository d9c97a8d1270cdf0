package io.skep.api.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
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

/** Promotes canaries (an update's first tasks) of a service or stack, so the update continues. */
public record PromotionRoutes(ManagerGate gate) {
  /** The body field in which access control maps service IDs to the revisions it authorized. */
  public static final String AUTHORIZED_REVISIONS_FIELD = "judged";

  public void addTo(Router.Builder routes) {
    routes.post("/skep/v1/services/{id}/promote", handler(PromotionRoutes::promoteService));
    routes.post("/skep/v1/stacks/{name}/promote", handler(PromotionRoutes::promoteStack));
  }

  private Handler handler(Mutations.ObjectMutation promotion) {
    Handler handler = Mutations.handlerFor(gate, EntityKind.SERVICE, promotion);
    return gate.onLeaderWithDryRun(handler, handler); // a dry run stays on this manager
  }

  /** Returns the services of a stack whose canaries await promotion, sorted by name. */
  public static List<ServiceId> awaitingPromotion(SwarmView view, String stack) {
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

  private static CompletionStage<ApiResponse> promoteService(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    String revision = request.query().text("revision");
    if (!revision.matches("\\d{0,18}")) {
      throw new ApiException(
          400, "revision: " + SpecFaults.quoted(revision) + " (expected: a number)");
    }
    SwarmView view = swarm.view().current();
    ServiceId id = ObjectLookup.service(view, nameOrId).id();
    if (!revision.isEmpty()) {
      requirePromotable(view, id, new PromoteCanaries(Long.parseLong(revision)));
    }
    return promote(swarm, view, request, List.of(id));
  }

  private static CompletionStage<ApiResponse> promoteStack(
      ActiveSwarm swarm, ApiRequest request, String stack) {
    SwarmView view = swarm.view().current();
    JsonNode authorized = authorizedRevisions(request);
    List<ServiceId> ids =
        awaitingPromotion(view, stack).stream()
            .filter(id -> authorized.isMissingNode() || authorized.has(id.value()))
            .toList();
    if (ids.isEmpty()) {
      throw new ApiException(404, "no canaries wait in stack " + SpecFaults.quoted(stack));
    }
    return promote(swarm, view, request, ids);
  }

  private static JsonNode authorizedRevisions(ApiRequest request) {
    return request.jsonOrEmpty().path(AUTHORIZED_REVISIONS_FIELD);
  }

  /** Promotes the services; checks all first, so that none is promoted if one is rejected. */
  private static CompletionStage<ApiResponse> promote(
      ActiveSwarm swarm, SwarmView view, ApiRequest request, List<ServiceId> ids) {
    ObjectNode result = Json.object();
    ArrayNode promoted = result.putArray("promoted");
    JsonNode authorized = authorizedRevisions(request);
    Map<ServiceId, PromoteCanaries> commands = new LinkedHashMap<>();
    for (ServiceId id : ids) {
      Service service = view.service(id).orElseThrow().value();
      var command = new PromoteCanaries(authorized.path(id.value()).asLong(service.revision()));
      requirePromotable(view, id, command);
      commands.put(id, command);
      promoted
          .addObject()
          .put("id", id.value())
          .put("name", service.name())
          .put("revision", service.revision());
    }
    if (request.isDryRun()) {
      return CompletableFuture.completedStage(
          ApiResponse.json(
              200, ApprovalHeader.markIfApprovalNeeded(request, result.put("dryRun", true))));
    }
    Meta meta = ErrorResponses.commandMeta(request);
    return CompletableFuture.allOf(
            commands.entrySet().stream()
                .map(each -> swarm.commands().service(each.getKey(), each.getValue(), meta))
                .map(stage -> stage.thenAccept(ErrorResponses::requireDone).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> ApiResponse.json(200, result));
  }

  private static void requirePromotable(SwarmView view, ServiceId id, PromoteCanaries command) {
    Service service = view.service(id).orElseThrow().value();
    if (new ServiceDecider(id.value()).decide(service, command) // only a check
        instanceof Decision.Refused<ServiceEvent> refused) {
      throw ErrorResponses.of(refused.rejection());
    }
    ErrorResponses.throwIfRejected(CanaryRules.checkPromotion(view, id));
  }
}
