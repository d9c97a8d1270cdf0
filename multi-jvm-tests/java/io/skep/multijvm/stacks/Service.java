package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * What a stack file asks of a service.
 *
 * @param definition its part of the file
 */
record Service(String stack, String shortName, JsonNode definition) {

  String name() {
    return stack + "_" + shortName;
  }

  String image() {
    return definition.path("image").asText();
  }

  /** The hosts that meet its constraints. */
  List<String> hosts() {
    List<String> hosts = new ArrayList<>(Site.HOSTS);
    for (JsonNode constraint : definition.at("/deploy/placement/constraints")) {
      List<String> meeting = Site.CONSTRAINTS.get(constraint.asText());
      if (meeting == null) {
        throw new IllegalArgumentException(
            "%s: constraint %s (expected: one of %s)"
                .formatted(name(), constraint, Site.CONSTRAINTS.keySet()));
      }
      hosts.retainAll(meeting);
    }
    return hosts;
  }

  /** The hosts on which it may run after a step. */
  List<String> hostsAfter(Step step) {
    return hosts().stream()
        .filter(host -> step != Step.DRAIN || !host.equals(Site.TROUBLED))
        .toList();
  }

  /** How many tasks must run after a step. */
  int tasksAfter(Step step) {
    int hosts = hostsAfter(step).size();
    int replicas = definition.at("/deploy/replicas").asInt(1);
    int perHost = definition.at("/deploy/placement/max_replicas_per_node").asInt(replicas);
    return isGlobal() ? hosts : Math.min(replicas, hosts * perHost);
  }

  /** Whether the file leaves the choice of its hosts to the scheduler. */
  boolean isFree() {
    return !isGlobal() && !definition.path("deploy").has("placement");
  }

  boolean hasVolumes() {
    return definition.has("volumes");
  }

  /** Whether {@link Step#UPDATE} changes it. */
  boolean isUpdated() {
    return definition.toString().contains("${RELEASE");
  }

  private boolean isGlobal() {
    return definition.at("/deploy/mode").asText().equals("global");
  }
}
