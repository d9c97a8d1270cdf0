package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.TimeText;
import io.skep.model.json.PlainJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The list of undoable requests that {@code skep undo} prints, built from events. The requests of
 * one stack command, such as {@code docker stack deploy}, share a line. An event's {@code told}
 * field is its readable summary.
 */
final class UndoList {
  private static final int MAX_CHANGE_LENGTH = 160;
  private static final int NOT_FOUND = 404;
  private static final Set<String> UNDOABLE_KINDS =
      Set.of("service", "network", "secret", "config", "volume", "node", "swarm");

  private final Map<String, JsonNode> stackCommandOf = new HashMap<>();
  private final Map<String, ObjectNode> lineOfCommand = new HashMap<>();
  private final Map<String, String> stateOfDeployment = new HashMap<>();
  private final ArrayNode lines = PlainJson.MAPPER.createArrayNode();

  UndoList(JsonNode stackCommands, JsonNode deployments) {
    deployments.forEach(
        each -> stateOfDeployment.put(each.path("id").asText(), each.path("state").asText()));
    for (JsonNode command : stackCommands) {
      if (command.path("requests").size() > 1) {
        command.path("requests").forEach(id -> stackCommandOf.put(id.asText(), command));
      }
    }
  }

  /** Returns the deployments; none if the Skep daemon is too old to have them. */
  static JsonNode deployments(ApiClient apiClient) {
    try {
      return apiClient.get("/skep/v1/deployments");
    } catch (CommandFailed e) {
      if (e.status() == NOT_FOUND) {
        return MissingNode.getInstance();
      }
      throw e;
    }
  }

  void add(JsonNode event) {
    if (event.path("event").asText().equals("DeploymentStarted")) {
      String state = stateOfDeployment.getOrDefault(event.path("id").asText(), "succeeded");
      String summary =
          state.equals("succeeded") ? "deployment" : "deployment (" + state.replace('_', ' ') + ")";
      addLine(event.path("id").asText(), event, "stack " + event.at("/data/spec/stack").asText())
          .put("change", event.at("/told/what").asText().replaceFirst("^started", summary));
    }
    if (event.path("cause").asText().matches("\\S+ skep deploy( rollback)?")) {
      return; // The deployment itself has a line.
    }
    if (!UNDOABLE_KINDS.contains(event.path("kind").asText())
        || event.at("/data/automatic/kind").asText().matches("RUN|SCALING|REBALANCE")) {
      return; // Such kinds and automatic updates cannot be undone, and would crowd the list.
    }
    // A user's request has the cause "command:ID METHOD PATH".
    String request = event.path("cause").asText().replaceFirst("^command:", "").split(" ", 2)[0];
    String subject = event.at("/told/subject").asText();
    String summary = event.at("/told/what").asText();
    if (summary.startsWith("updated: no change")
        || summary.equals("joined")
        || event.path("cause").asText().endsWith("/swarm/init")) {
      return;
    }
    JsonNode command = stackCommandOf.get(request);
    if (command == null) {
      addLine(request, event, subject).put("change", summary);
      return;
    }
    ObjectNode line =
        lineOfCommand.computeIfAbsent(
            command.path("id").asText(),
            id ->
                addLine(id, event, "stack " + command.path("stack").asText())
                    .put("change", command.path("action").asText()));
    String previous = line.path("change").asText();
    line.put("change", previous + (previous.contains(":") ? "; " : ": ") + subject + " " + summary);
  }

  private ObjectNode addLine(String id, JsonNode event, String subject) {
    return lines
        .addObject()
        .put("request", id)
        .put("time", TimeText.dateTime(event.path("time").asText()))
        .put("by", event.at("/told/by").asText())
        .put("what", subject);
  }

  JsonNode json() {
    return lines;
  }

  /** Returns the lines with long changes truncated, because one deploy may make hundreds. */
  JsonNode truncatedLines() {
    ArrayNode truncated = lines.deepCopy();
    for (JsonNode line : truncated) {
      String change = line.path("change").asText();
      if (change.codePointCount(0, change.length()) > MAX_CHANGE_LENGTH) {
        ((ObjectNode) line)
            .put(
                "change",
                change.substring(0, change.offsetByCodePoints(0, MAX_CHANGE_LENGTH)) + "...");
      }
    }
    return truncated;
  }
}
