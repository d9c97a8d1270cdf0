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
import io.skep.api.record.Recording;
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
 * approved it and the client repeats it. See {@code docs/access.md}.
 */
record ApprovalFilter(ApprovalLog log) {
  private static final Logger LOG = LoggerFactory.getLogger(ApprovalFilter.class);
  private static final int DIGITS = 32;
  private static final int UNAVAILABLE = 503;

  /** Whether the route can need approval. Reads and the follow-up calls of an exec never do. */
  static boolean concerns(RouteRule rule) {
    return rule.scope() == Scope.CONTAINER
        ? rule.recording() == Recording.ENTRY
        : rule.kind().isShared() && rule.scope() != Scope.SOME && !rule.method().equals("GET");
  }

  static boolean isDry(IncomingRequest request, RouteRule rule) {
    return rule.scope() != Scope.CONTAINER
        && rule.kind() == Kind.SERVICE
        && rule.method().equals("POST")
        && request.query().flag("dryRun");
  }

  /**
   * Returns normally if the request needs no approval or has one. Otherwise records a request for
   * approval and throws 403. A dry run is only marked with a header that says approval is missing.
   */
  void require(IncomingRequest request, RouteRule rule, ActiveSwarm swarm, RequestActions wanted)
      throws IOException {
    Policy policy = swarm.view().current().policy();
    AccessEnabled ca = policy.ca();
    if (ca == null || !concerns(rule)) {
      return;
    }
    List<Action> needed =
        policy.approvalsFor(
            storable(wanted.actions(), swarm), () -> Labelled.all(swarm.view().current()));
    if (needed.isEmpty() || wanted.effect() == Effect.HARMLESS) {
      return;
    }
    if (isDry(request, rule)) {
      if (wanted.unchanged() == null && !isApproved(request, swarm, ca, wanted)) {
        request.setHeader(ApprovalHeader.LACKING, "true");
      }
      return;
    }
    if (wanted.unchanged() != null) {
      request.answerWith(wanted.unchanged().get());
      return;
    }
    String id = id(swarm, ca, wanted.identity(request, request.target().rawQuery()), wanted);
    Approval known = policy.approval(id, Instant.now()).orElse(null);
    boolean ends = swarm.view().current().allows(Feature.APPROVAL_ENDS);
    if (known == null || known.state() != Approval.State.APPROVED) {
      ApiException.await(
          log.write(
              request,
              new ApprovalRequested(
                  id,
                  request.principal().subject(),
                  wanted.words(request).replaceAll("\\p{Cc}", " "),
                  needed,
                  Instant.now(),
                  ends ? wanted.changes() : null)));
      throw new ApiException(
          403,
          "this needs a second person, who runs 'skep access approve %s'; then repeat the command%s"
              .formatted(id, known == null ? "" : earlier(known)));
    }
    if (ends) {
      Approved approved = new Approved(id, Objects.requireNonNull(known.approver()));
      boolean isLogged =
          (rule.recording() == Recording.EVENTS || rule.recording() == Recording.EITHER)
              && wanted.effect() != Effect.OF_ENGINE;
      if (!isLogged) {
        useInAdvance(request, id, swarm);
      }
      request.name(new ApprovalHeader(isLogged ? Use.ON_SUCCESS : Use.IN_ADVANCE, approved));
    }
  }

  /** Drops cluster-volume actions during an upgrade, because older nodes lack that kind. */
  private static List<Action> storable(List<Action> actions, ActiveSwarm swarm) {
    return swarm.view().current().allows(Feature.CLUSTER_VOLUMES)
        ? actions
        : actions.stream().filter(each -> each.kind() != Kind.CLUSTER_VOLUME).toList();
  }

  /**
   * Returns the ID of the approval that a request needs. An open approval covers only the changes
   * that it lists, so the request gets a different ID if it would now change more.
   */
  private static String id(
      ActiveSwarm swarm, AccessEnabled ca, String identity, RequestActions wanted) {
    String usual = id(swarm, ca, identity);
    String other = id(swarm, ca, identity + "\n" + wanted.detail());
    Policy policy = swarm.view().current().policy();
    boolean changesMore =
        policy
            .approval(usual, Instant.now())
            .filter(Approval::isOpen)
            .map(known -> known.asked().changes())
            .filter(listed -> !Set.copyOf(listed).containsAll(wanted.changes()))
            .isPresent();
    return changesMore || policy.approval(other, Instant.now()).filter(Approval::isOpen).isPresent()
        ? other
        : usual;
  }

  /** Hashes the request with the CA key, so that the ID reveals nothing about the body. */
  private static String id(ActiveSwarm swarm, AccessEnabled ca, String identity) {
    return Tokens.fingerprint(ClientCaKey.of(swarm, ca) + identity).substring(0, DIGITS);
  }

  /** Whether the same request without {@code dryRun} has been approved. */
  private static boolean isApproved(
      IncomingRequest request, ActiveSwarm swarm, AccessEnabled ca, RequestActions wanted)
      throws IOException {
    String dry = request.target().rawQuery();
    for (String real :
        List.of(
            dry.replaceAll("(^|&)(dryRun|reveal)=[^&]*", "").replaceFirst("^&", ""),
            dry.replace("dryRun=true", "dryRun=false"))) {
      if (swarm
          .view()
          .current()
          .policy()
          .approval(id(swarm, ca, wanted.identity(request, real), wanted), Instant.now())
          .filter(known -> known.state() == Approval.State.APPROVED)
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Makes an approve, reject or withdraw request wait for any request using that approval. */
  static void putInLine(IncomingRequest request, RouteRule rule) {
    String id = rule.asked(request.target());
    if (id.matches("[0-9a-f]{1,64}")) {
      request.name(
          new ApprovalHeader(Use.DECISION, new Approved(id, request.principal().subject())));
    }
  }

  /** Returns a message suffix that says how the previous approval of the request ended. */
  private static String earlier(Approval approval) {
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
   * Consumes the approval before the request runs, because the event log will not show whether the
   * engine carried it out. The approval is restored only if the request clearly failed.
   */
  private void useInAdvance(IncomingRequest request, String id, ActiveSwarm swarm) {
    String attempt = swarm.ids().next();
    try {
      ApiException.await(log.write(request, new ApprovalUsed(id, attempt, Instant.now())));
    } catch (ApiException unknown) {
      if (unknown.status() == UNAVAILABLE) {
        giveBack(request, id, attempt);
      }
      throw unknown;
    }
    request.onOutcome(
        (status, body) -> {
          // A status above 500 (a gateway error) leaves open whether the engine got the request.
          if (status >= 400 && status <= 500) {
            giveBack(request, id, attempt);
          }
        });
  }

  private void giveBack(IncomingRequest request, String id, String attempt) {
    try {
      ApiException.await(log.write(request, new ApprovalReturned(id, attempt)));
    } catch (ApiException lost) {
      LOG.warn("the approval {} may stay used up although its request failed", id, lost);
    }
  }
}
