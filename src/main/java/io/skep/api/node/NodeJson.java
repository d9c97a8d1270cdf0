package io.skep.api.node;

import com.fasterxml.jackson.core.JsonGenerator;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.MetaJson;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;

/** Encodes nodes as the API shows them. */
final class NodeJson {
  private NodeJson() {}

  static byte[] render(SwarmView view, NodeId id, Versioned<Node> entry) {
    return DockerMapper.write(json -> write(json, id, entry));
  }

  private static void write(JsonGenerator json, NodeId id, Versioned<Node> entry)
      throws IOException {
    Node node = entry.value();
    json.writeStartObject();
    // Writes ID, Version, CreatedAt and UpdatedAt; the times as the wall clock showed them then.
    MetaJson.write(
        json,
        id.value(),
        entry.index(),
        entry.wallClockCreatedAt(node.createdAt()),
        entry.wallClockUpdatedAt(node.updatedAt()));
    json.writeObjectField("Spec", node.spec());
    json.writeFieldName("Description");
    if (node.description() == null) {
      json.writeStartObject();
      json.writeEndObject();
    } else {
      // Docker's API has no fields for the Skep release and the host's routes.
      json.writeObject(node.description().withRelease(null).withRoutes(List.of()));
    }
    NodeStatus status = node.status();
    // Adds the node's conditions (faults) to the message, as "inspect --pretty" shows only that.
    json.writeObjectField(
        "Status",
        new NodeStatus(status.state(), node.statusMessage().orElse(null), status.address()));
    if (!node.conditions().isEmpty()) {
      json.writeObjectField("Conditions", node.conditions());
    }
    if (node.managerStatus() != null) {
      json.writeObjectField("ManagerStatus", node.managerStatus());
    }
    json.writeEndObject();
  }
}
