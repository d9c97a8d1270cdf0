package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Rights;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.AccessEvent.ApprovalWithdrawn;
import io.skep.entity.access.AccessEvent.RequestApproved;
import io.skep.entity.access.AccessEvent.RequestRejected;
import io.skep.entity.access.Approval;
import io.skep.entity.access.Approval.State;
import io.skep.model.EntityKind;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The routes that list, approve, reject and withdraw API requests which need a second person's
 * approval. {@code asked()} is the event that requested it; a "subject" is a client's name.
 */
record ApprovalRoutes(ManagerGate gate) {
  private static final String PATH = "/skep/v1/access/approvals";

  void addWriteRoutes(Router.Builder routes) {
    routes.post(
        PATH + "/{id}",
        decisionHandler(
            it -> new RequestApproved(it.variable("id"), subject(it), it.receivedAt())));
    routes.post(
        PATH + "/{id}/reject",
        decisionHandler(
            it ->
                new RequestRejected(it.variable("id"), subject(it), reason(it), it.receivedAt())));
    routes.delete(
        PATH + "/{id}",
        decisionHandler(
            it -> new ApprovalWithdrawn(it.variable("id"), subject(it), it.receivedAt())));
  }

  void addReadRoutes(Router.Builder routes, Identities identities) {
    routes.get(
        PATH,
        gate.onThisNode(
            request ->
                CompletableFuture.completedFuture(
                    ApiResponse.json(200, list(request, identities.rights(request.principal()))))));
  }

  private static String subject(ApiRequest request) {
    return request.principal().subject();
  }

  private static String reason(ApiRequest request) {
    JsonNode reason = request.jsonOrEmpty().path("reason");
    if (!reason.isTextual() && !reason.isMissingNode() && !reason.isNull()) {
      throw new ApiException(400, "reason: " + reason + " (expected: a text)");
    }
    return reason.asText("");
  }

  private Handler decisionHandler(Function<ApiRequest, AccessEvent> toEvent) {
    return gate.onLeader(
        request -> {
          ActiveSwarm swarm = gate.activeSwarm();
          String id = request.variable("id");
          return Mutations.runAudited(
              swarm,
              request,
              EntityKind.ACCESS,
              "",
              () ->
                  swarm
                      .commands()
                      .changeAccess(toEvent.apply(request), ErrorResponses.commandMeta(request))
                      .thenAccept(ErrorResponses::requireDone)
                      .thenApply(
                          done -> {
                            Approval approval = swarm.view().current().policy().approvals().get(id);
                            return ApiResponse.json(
                                200,
                                approval == null ? Json.object().put("id", id) : json(approval));
                          }));
        });
  }

  /** Lists the client's own requests and those that it may approve, oldest first. */
  private ArrayNode list(ApiRequest request, Rights rights) {
    ArrayNode list = Json.object().arrayNode();
    for (Approval each :
        gate.activeSwarm().view().current().policy().approvals().values().stream()
            .filter(each -> request.receivedAt().isBefore(each.expiresAt()))
            .filter(each -> each.isOpen() || request.query().flag("all"))
            .sorted(Comparator.comparing(each -> each.asked().time()))
            .toList()) {
      boolean isOwn = each.asked().subject().equals(subject(request));
      if (isOwn || each.asked().actions().stream().allMatch(rights::allows)) {
        boolean isPerson = !request.principal().isTask(); // not a task's container
        list.add(
            json(each)
                .put("mayApprove", isPerson && !isOwn && each.state() == State.PENDING)
                .put("mayWithdraw", isPerson && each.isOpen()));
      }
    }
    return list;
  }

  private static ObjectNode json(Approval approval) {
    ObjectNode json =
        Json.object()
            .put("id", approval.asked().id())
            .put("subject", approval.asked().subject())
            .put("request", approval.asked().request())
            .put("state", approval.state().toString())
            .put("approver", approval.approver())
            .put("asked", approval.asked().time().toString())
            .put("expires", approval.expiresAt().toString());
    Objects.requireNonNullElse(approval.asked().changes(), List.<String>of())
        .forEach(json.putArray("changes")::add);
    if (approval.state() == State.WITHDRAWN || approval.state() == State.REJECTED) {
      json.put("endedBy", approval.endedBy());
    }
    return approval.reason().isEmpty() ? json : json.put("reason", approval.reason());
  }
}
