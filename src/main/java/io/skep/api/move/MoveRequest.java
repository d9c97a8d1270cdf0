package io.skep.api.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.move.MoveSpec;
import io.skep.model.NodeId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.orchestrator.move.DataGroup;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a client wants to move: the data of one slot, or all of a node.
 *
 * @param slot such as {@code db.1}, or a service whose slots all move together; empty for all
 * @param to the name of the new node; empty for any
 * @param leavePaths whether slots may move although directories tie them to the node
 * @param drain null unless the node is to be drained afterwards
 */
record MoveRequest(String slot, String to, boolean leavePaths, MoveSpec.@Nullable Drain drain) {
  private static final Pattern SLOT = Pattern.compile("(.+)\\.(\\d{1,9})");
  private static final Set<String> TEXTS = Set.of("slot", "to", "deadline");
  private static final Set<String> FLAGS = Set.of("drain", "leaveData", "leavePaths");

  /** Reads a body. A misspelt slot would mean all of them, so nothing unknown is taken. */
  static MoveRequest of(JsonNode body) {
    if (!body.isObject() || !body.propertyStream().allMatch(MoveRequest::isKnown)) {
      throw new ApiException(
          400,
          "invalid body (expected: an object with at most the texts slot, to and deadline, and the"
              + " booleans drain, leaveData and leavePaths)");
    }
    String deadline = body.path("deadline").textValue();
    if (deadline != null) {
      ErrorResponses.require(DrainDeadline.check("deadline", deadline));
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
    return TEXTS.contains(field.getKey())
        ? field.getValue().isTextual() && !field.getValue().asText().isEmpty()
        : FLAGS.contains(field.getKey()) && field.getValue().isBoolean();
  }

  /** Returns the node that has the data of the slot. */
  NodeId node(SwarmView view) {
    Map.Entry<String, Long> found = find(view);
    return DataGroup.nodeOf(view, found.getKey(), found.getValue())
        .orElseThrow(
            () -> new ApiException(409, slot + ": the node with its data is not in the swarm"));
  }

  /** Returns the groups of a node that are meant. */
  List<DataGroup> groups(SwarmView view, NodeId node) {
    if (slot.isEmpty()) {
      return DataGroup.neededOn(view, node);
    }
    Map.Entry<String, Long> found = find(view);
    List<DataGroup> groups =
        DataGroup.on(view, node).stream()
            .filter(group -> group.has(found.getKey(), found.getValue()))
            .filter(group -> group.isNeeded(view))
            .toList();
    if (groups.isEmpty()) {
      DisplayNames names = new DisplayNames(view);
      throw new ApiException(
          409,
          node(view).equals(node)
              ? "%s needs none of its data: it mounts no volume that it has written to, or has %s=freely"
                  .formatted(slot, DataPolicy.LABEL)
              : "%s has its data on %s, not on %s"
                  .formatted(slot, names.node(node(view)), names.node(node)));
    }
    return groups;
  }

  private Map.Entry<String, Long> find(SwarmView view) {
    Matcher parts = SLOT.matcher(slot);
    boolean hasNumber = parts.matches();
    String service = ObjectLookup.service(view, hasNumber ? parts.group(1) : slot).value().name();
    Set<Long> slots = new TreeSet<>(view.shared().homes().of(service).keySet());
    if (slots.isEmpty()) {
      throw new ApiException(409, service + " has no data in local volumes, or has never run");
    }
    long first = slots.iterator().next();
    long number = hasNumber ? Long.parseLong(parts.group(2)) : first;
    boolean areTogether =
        DataGroup.nodeOf(view, service, first).stream()
            .flatMap(node -> DataGroup.on(view, node).stream())
            .anyMatch(group -> slots.stream().allMatch(each -> group.has(service, each)));
    if (!slots.contains(number) || !(hasNumber || slots.size() == 1 || areTogether)) {
      throw new ApiException(
          400,
          "slot: %s (expected: one with data, such as %s)"
              .formatted(
                  slot,
                  slots.stream()
                      .limit(5)
                      .map(each -> service + "." + each)
                      .collect(Collectors.joining(", "))));
    }
    return Map.entry(service, number);
  }
}
