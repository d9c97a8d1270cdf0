package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Rule;
import io.skep.api.http.ApiException;
import io.skep.api.http.IncomingRequest;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.AccessEvent.CredentialRevoked;
import io.skep.entity.access.AccessEvent.ProtectionChanged;
import io.skep.entity.access.AccessEvent.RoleDefined;
import io.skep.entity.access.AccessEvent.RolesGranted;
import io.skep.entity.access.Policy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the requests that change the policy, for the filter and the handlers alike. */
final class PolicyRequests {
  private PolicyRequests() {}

  static RoleDefined role(JsonNode body) {
    return new RoleDefined(body.path("role").asText(), texts(body, "rules"));
  }

  static RolesGranted grant(JsonNode body) {
    return new RolesGranted(body.path("subject").asText(), texts(body, "roles"));
  }

  static ProtectionChanged protection(JsonNode body) {
    return new ProtectionChanged(texts(body, "rules"));
  }

  /** Returns the change that a request asks for; empty if only its handler can tell. */
  static Optional<AccessEvent> of(IncomingRequest request, RouteRule rule) throws IOException {
    if (rule.method().equals("DELETE") && rule.path().segments().contains("credentials")) {
      return Optional.of(new CredentialRevoked(rule.asked(request.target())));
    }
    return switch (rule.operation()) {
      case "roles" -> Optional.of(role(request.json()));
      case "grants" -> Optional.of(grant(request.json()));
      case "protection" -> Optional.of(protection(request.json()));
      default -> Optional.empty();
    };
  }

  /** Whether the policy says so already. */
  static boolean isInForce(AccessEvent change, Policy policy) {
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
