package io.skep.audit.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.entity.access.Policy;
import io.skep.model.display.SecretMasking;
import java.util.List;

/** Compares two access policies by roles, grants, and "protection" (what needs an approval). */
final class PolicyDifferences {
  private PolicyDifferences() {}

  static List<Difference> between(Policy from, Policy to) {
    if (from.roles().equals(to.roles())
        && from.grants().equals(to.grants())
        && from.protection().equals(to.protection())) {
      return List.of();
    }
    return Differences.of(SecretMasking.OFF).between(tree(from), tree(to));
  }

  /** Flattens a policy into lists of strings, so that each rule is compared separately. */
  private static JsonNode tree(Policy policy) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode roles = json.putArray("Role");
    policy.roles().forEach((role, rules) -> rules.forEach(rule -> roles.add(role + " " + rule)));
    ArrayNode grants = json.putArray("Grant");
    policy.grants().forEach((who, all) -> all.forEach(role -> grants.add(role + " to " + who)));
    ArrayNode protection = json.putArray("Protection");
    policy.protection().forEach(rule -> protection.add(rule.toString()));
    return json;
  }
}
