package io.skep.membership.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.node.Maintenance;
import java.util.HashMap;
import java.util.Map;

/**
 * A node as returned by a manager's {@code GET /nodes}. {@code isManager} is the role in its spec;
 * {@code isReachable} means that it is a Raft member that the leader can reach.
 */
public record ListedNode(
    String id,
    String name,
    String address,
    boolean isManager,
    boolean isLeader,
    boolean isReachable,
    String state,
    String availability,
    Map<String, String> labels) {
  public ListedNode {
    labels = Map.copyOf(labels);
  }

  public static ListedNode of(JsonNode node) {
    Map<String, String> labels = new HashMap<>();
    node.at("/Spec/Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
    return new ListedNode(
        node.path("ID").asText(),
        node.at("/Description/Hostname").asText(node.path("ID").asText()),
        node.has("ManagerStatus") && !node.at("/ManagerStatus/Addr").asText().isEmpty()
            ? node.at("/ManagerStatus/Addr").asText().replaceAll(":\\d+$|[\\[\\]]", "")
            : node.at("/Status/Addr").asText(),
        node.at("/Spec/Role").asText().equals("manager"),
        node.at("/ManagerStatus/Leader").asBoolean(),
        node.at("/ManagerStatus/Reachability").asText().equals("reachable"),
        node.at("/Status/State").asText(),
        node.at("/Spec/Availability").asText(),
        labels);
  }

  public boolean isUp() {
    return state.equals("ready") && (isReachable || !isManager);
  }

  public boolean isDown() {
    return state.equals("down");
  }

  public boolean isUnderMaintenance() {
    return "true".equals(labels.get(Maintenance.LABEL));
  }
}
