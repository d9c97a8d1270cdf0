package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Rule;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.CredentialRevoked;
import io.skep.entity.access.AccessEvent.ProtectionChanged;
import io.skep.entity.access.AccessEvent.RoleDefined;
import io.skep.entity.access.AccessEvent.RolesGranted;
import io.skep.entity.access.Policy;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * Parses requests that change the access policy or decide on an approval, and determines the
 * permissions that they need. Authorization and the handlers share the parsing.
 */
final class PolicyRequests {
  private PolicyRequests() {}

  static RoleDefined role(JsonNode body) {
    return new RoleDefined(body.path("role").asText(), texts(body, "rules"));
  }

  static RolesGranted grant(JsonNode body) {
    return new RolesGranted(body.path("subject").asText(), texts(body, "roles"));
  }

  static ProtectionChanged protection(JsonNode body) { // the rules for actions that need approval
    return new ProtectionChanged(texts(body, "rules"));
  }

  /** Requires the route's permissions on all objects; an approver is shown the raw body. */
  static RequestActions anyChange(RequestContext context) throws IOException {
    return context.actionsOnAll().describedAs(context.request().body().utf8String());
  }

  static RequestActions ofBody(RequestContext context, Function<JsonNode, AccessEvent> change)
      throws IOException {
    return context.request().body().isEmpty()
        ? anyChange(context)
        : actionsFor(context, change.apply(context.request().json()));
  }

  static RequestActions revoke(RequestContext context) throws IOException {
    return actionsFor(context, new CredentialRevoked(context.nameOrId()));
  }

  /** Approving or rejecting a request needs the permissions that were recorded with it. */
  static RequestActions approveOrReject(RequestContext context) {
    return RequestActions.NONE.requiring(approval(context).actions());
  }

  /** The requester may always withdraw; anyone else needs the permissions to decide. */
  static RequestActions withdraw(RequestContext context) {
    boolean isOwn = approval(context).subject().equals(context.request().principal().subject());
    return isOwn ? RequestActions.NONE : approveOrReject(context);
  }

  private static ApprovalRequested approval(RequestContext context) {
    String notFoundMessage = "request not found, or expired (expected: all 32 digits of its ID)";
    return context
        .view()
        .policy()
        .approval(context.nameOrId(), Instant.now())
        .orElseThrow(() -> new ApiException(404, notFoundMessage))
        .asked(); // the request that awaits approval
  }

  private static RequestActions actionsFor(RequestContext context, AccessEvent change)
      throws IOException {
    Policy policy = context.view().policy();
    // A change that has no effect, or only takes rights away, needs no second person's approval.
    return isAlreadyInPolicy(change, policy)
        ? anyChange(context).withNoOpResponse(() -> ApiResponse.json(200, Json.object()))
        : anyChange(context).needsNoApprovalIf(policy.isOnlyTightenedBy(change));
  }

  private static boolean isAlreadyInPolicy(AccessEvent change, Policy policy) {
    return switch (change) {
      case RoleDefined it ->
          texts(policy.roles().getOrDefault(it.role(), List.of())).equals(it.rules());
      case RolesGranted it ->
          policy.grants().getOrDefault(it.subject(), List.of()).equals(it.roles());
      case ProtectionChanged it -> texts(policy.protection()).equals(it.rules());
      default -> false;
    };
  }

  private static List<String> texts(List<Rule> rules) {
    return rules.stream().map(Rule::text).toList();
  }

  private static List<String> texts(JsonNode body, String field) {
    JsonNode list = body.path(field);
    if (!list.isArray()) {
      throw new ApiException(400, field + ": " + list + " (expected: a list, which may be empty)");
    }
    return list.valueStream().map(JsonNode::asText).toList();
  }
}
