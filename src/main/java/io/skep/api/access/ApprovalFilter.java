package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.api.access.RequestActions.Effect;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.ApprovalHeader.Use;
import io.skep.api.http.IncomingRequest;
import io.skep.api.record.RecordingMode;
import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.ApprovalReturned;
import io.skep.entity.access.AccessEvent.ApprovalUsed;
import io.skep.entity.access.Approval;
import io.skep.entity.access.Policy;
import io.skep.model.Approved;
import io.skep.model.Feature;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the two-person rule: rejects a protected request with 403 until a second person has
 * approved it and the client repeats it. A {@link RouteRule} says which objects a route needs
 * rights on (its scope), and how its requests are audited (its recording). See {@code
 * docs/access.md}.
 */
record ApprovalFilter(ApprovalLog log) {
  private static final Logger LOG = LoggerFactory.getLogger(ApprovalFilter.class);
  private static final int ID_LENGTH = 32;
  private static final int SERVICE_UNAVAILABLE = 503;

  /** Whether the route can need approval. Reads and the follow-up calls of an exec never do. */
  static boolean appliesTo(RouteRule rule) {
    return rule.scope() == Scope.CONTAINER
        ? rule.recording() == RecordingMode.CONTAINER_ACCESS
        // SOME: the route needs rights on no particular object, as a registry login does.
        : rule.kind().isSwarmScoped() && rule.scope() != Scope.SOME && !rule.method().equals("GET");
  }

  static boolean isDryRun(IncomingRequest request, RouteRule rule) {
    return rule.scope() != Scope.CONTAINER
        && rule.kind() == Kind.SERVICE
        && rule.method().equals("POST")
        && request.query().flag("dryRun");
  }

  /**
   * Returns normally if the request needs no approval or has one. Otherwise records a request for
   * approval and throws 403. A dry run is only marked with a header that says approval is missing.
   */
  void require(IncomingRequest request, RouteRule rule, ActiveSwarm swarm, RequestActions actions)
      throws IOException {
    Policy policy = swarm.view().current().policy();
    AccessEnabled ca = policy.ca();
    if (ca == null || !appliesTo(rule)) { // a null CA means that access control is off
      return;
    }
    List<Action> protectedActions =
        policy.approvalsFor(
            storableActions(actions.actions(), swarm),
            () -> LabelledObject.all(swarm.view().current()));
    if (protectedActions.isEmpty() || actions.effect() == Effect.HARMLESS) {
      return;
    }
    if (isDryRun(request, rule)) {
      if (actions.noOpResponse() == null && !isApproved(request, swarm, ca, actions)) {
        request.setHeader(ApprovalHeader.MISSING_HEADER, "true");
      }
      return;
    }
    if (actions.noOpResponse() != null) {
      request.respondWith(actions.noOpResponse().get());
      return;
    }
    String id =
        approvalId(
            swarm, ca, actions.approvalIdentity(request, request.target().rawQuery()), actions);
    Approval approval = policy.approval(id, Instant.now()).orElse(null);
    boolean isSingleUse = swarm.view().current().supports(Feature.ENDING_APPROVALS);
    if (approval == null || approval.state() != Approval.State.APPROVED) {
      ApiException.await(
          log.write(
              request,
              new ApprovalRequested(
                  id,
                  request.principal().subject(),
                  actions.summary(request).replaceAll("\\p{Cc}", " "),
                  protectedActions,
                  Instant.now(),
                  isSingleUse ? actions.changes() : null)));
      throw new ApiException(
          403,
          "this needs a second person, who runs 'skep access approve %s'; then repeat the command%s"
              .formatted(id, approval == null ? "" : lastOutcomeSuffix(approval)));
    }
    if (isSingleUse) {
      Approved approved = new Approved(id, Objects.requireNonNull(approval.approver()));
      // If the request writes swarm events, these record the use of the approval.
      boolean writesEvents =
          (rule.recording() == RecordingMode.BY_EVENTS
                  || rule.recording() == RecordingMode.BY_EVENTS_OR_NODE)
              && actions.effect() != Effect.BY_ENGINE;
      if (!writesEvents) {
        consumeInAdvance(request, id, swarm);
      }
      request.setApproval(
          new ApprovalHeader(writesEvents ? Use.ON_SUCCESS : Use.IN_ADVANCE, approved));
    }
  }

  /** Drops cluster-volume actions during an upgrade, because older nodes cannot read them. */
  private static List<Action> storableActions(List<Action> actions, ActiveSwarm swarm) {
    return swarm.view().current().supports(Feature.CLUSTER_VOLUMES)
        ? actions
        : actions.stream().filter(each -> each.kind() != Kind.CLUSTER_VOLUME).toList();
  }

  /**
   * Returns the ID of the approval that a request needs. A pending or granted ("open") approval
   * covers only the changes it lists, so the request gets another ID if it would now change more.
   */
  private static String approvalId(
      ActiveSwarm swarm, AccessEnabled ca, String identity, RequestActions actions) {
    String baseId = approvalId(swarm, ca, identity);
    String alternateId = approvalId(swarm, ca, identity + "\n" + actions.description());
    Policy policy = swarm.view().current().policy();
    boolean changesMore =
        policy
            .approval(baseId, Instant.now())
            .filter(Approval::isOpen)
            .map(approval -> approval.asked().changes()) // as originally requested
            .filter(listed -> !Set.copyOf(listed).containsAll(actions.changes()))
            .isPresent();
    return changesMore
            || policy.approval(alternateId, Instant.now()).filter(Approval::isOpen).isPresent()
        ? alternateId
        : baseId;
  }

  /** Hashes the request with the client CA's private key, so the ID reveals nothing of the body. */
  private static String approvalId(ActiveSwarm swarm, AccessEnabled ca, String identity) {
    return Tokens.fingerprint(ClientCaKey.decrypt(swarm, ca) + identity).substring(0, ID_LENGTH);
  }

  /** Whether the same request without {@code dryRun} has been approved. */
  private static boolean isApproved(
      IncomingRequest request, ActiveSwarm swarm, AccessEnabled ca, RequestActions actions)
      throws IOException {
    String dryRunQuery = request.target().rawQuery();
    for (String realQuery :
        List.of(
            dryRunQuery.replaceAll("(^|&)(dryRun|reveal)=[^&]*", "").replaceFirst("^&", ""),
            dryRunQuery.replace("dryRun=true", "dryRun=false"))) {
      if (swarm
          .view()
          .current()
          .policy()
          .approval(
              approvalId(swarm, ca, actions.approvalIdentity(request, realQuery), actions),
              Instant.now())
          .filter(approval -> approval.state() == Approval.State.APPROVED)
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Makes an approve, reject or withdraw request wait for any request using that approval. */
  static void markAsDecision(IncomingRequest request, RouteRule rule) {
    String id = rule.objectName(request.target());
    if (id.matches("[0-9a-f]{1,64}")) {
      request.setApproval(
          new ApprovalHeader(Use.DECISION, new Approved(id, request.principal().subject())));
    }
  }

  private static String lastOutcomeSuffix(Approval approval) {
    return switch (approval.state()) {
      case PENDING, APPROVED -> "";
      case USED -> " (its last approval is used up)";
      case WITHDRAWN -> " (" + approval.endedBy() + " withdrew it the last time)";
      case REJECTED ->
          " (%s rejected it the last time%s)"
              .formatted(
                  approval.endedBy(),
                  approval.reason().isEmpty()
                      ? ""
                      : ": " + approval.reason().replaceAll("\\p{Cc}", " "));
    };
  }

  /**
   * Consumes the approval before the request runs, because the event log will not show whether
   * Docker Engine carried it out. The approval is restored only if the request clearly failed.
   */
  private void consumeInAdvance(IncomingRequest request, String id, ActiveSwarm swarm) {
    String attempt = swarm.ids().next();
    try {
      ApiException.await(log.write(request, new ApprovalUsed(id, attempt, Instant.now())));
    } catch (ApiException e) {
      if (e.status() == SERVICE_UNAVAILABLE) {
        restoreApproval(request, id, attempt);
      }
      throw e;
    }
    request.onOutcome(
        (status, body) -> {
          // A status above 500 (a gateway error) leaves open whether the engine got the request.
          if (status >= 400 && status <= 500) {
            restoreApproval(request, id, attempt);
          }
        });
  }

  private void restoreApproval(IncomingRequest request, String id, String attempt) {
    try {
      ApiException.await(log.write(request, new ApprovalReturned(id, attempt)));
    } catch (ApiException e) {
      LOG.warn("the approval {} may stay used up although its request failed", id, e);
    }
  }
}
