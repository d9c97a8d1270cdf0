package io.skep.api.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.move.MoveSpec;
import io.skep.model.spec.DrainDeadline;
import io.skep.orchestrator.move.MoveSelection;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request to move local volumes to another node: those of one task slot, or all of a node's.
 *
 * @param slot such as {@code db.1}, or a service whose slots all move together; empty for all
 * @param to the name of the target node; empty for any
 * @param leavePaths whether slots may move although their bind-mounted directories stay behind
 * @param drain null unless the node is to be drained afterwards
 */
record MoveRequest(String slot, String to, boolean leavePaths, MoveSpec.@Nullable Drain drain) {
  private static final Set<String> STRING_FIELDS = Set.of("slot", "to", "deadline");
  private static final Set<String> BOOLEAN_FIELDS = Set.of("drain", "leaveData", "leavePaths");

  /** Rejects unknown fields, because a misspelt "slot" would otherwise select all slots. */
  static MoveRequest of(JsonNode body) {
    if (!body.isObject() || !body.propertyStream().allMatch(MoveRequest::isKnown)) {
      throw new ApiException(
          400,
          "invalid body (expected: an object with at most the texts slot, to and deadline, and the"
              + " booleans drain, leaveData and leavePaths)");
    }
    String deadline = body.path("deadline").textValue();
    if (deadline != null) {
      ErrorResponses.throwIfRejected(DrainDeadline.validate("deadline", deadline));
    }
    MoveSpec.Drain drain =
        body.path("drain").asBoolean()
            ? new MoveSpec.Drain(deadline, body.path("leaveData").asBoolean())
            : null;
    if (drain != null && body.has("slot")) {
      throw new ApiException(400, "slot: given with drain (expected: one of them)");
    }
    return new MoveRequest(
        body.path("slot").asText(""),
        body.path("to").asText(""),
        body.path("leavePaths").asBoolean(),
        drain);
  }

  private static boolean isKnown(Map.Entry<String, JsonNode> field) {
    return STRING_FIELDS.contains(field.getKey())
        ? field.getValue().isTextual() && !field.getValue().asText().isEmpty()
        : BOOLEAN_FIELDS.contains(field.getKey()) && field.getValue().isBoolean();
  }

  MoveSelection selection(SwarmView view) {
    return new MoveSelection(view, slot, name -> ObjectLookup.service(view, name).value().name());
  }
}
