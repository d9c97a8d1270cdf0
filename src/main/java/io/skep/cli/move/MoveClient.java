package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Polling;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Plans, starts and follows a move of local volumes to another node, for {@code skep data move} and
 * {@code skep drain --move-data}. A "part" is a set of replicas (slots) that share volumes.
 */
public final class MoveClient {
  /** How many polls to wait, after the move has ended, for tasks to run on their new node. */
  private static final int MAX_START_POLLS = 240;

  private final ApiClient api;
  private final MoveText text;

  public MoveClient(ApiClient api, PrintWriter out) {
    this.api = api;
    this.text = new MoveText(out);
  }

  /** Fetches and prints the plan for a query such as {@code node=n2}. */
  public JsonNode plan(String query, MoveOptions options) {
    JsonNode plan =
        api.get(
            "/skep/v1/move-plan?"
                + query
                + "&to="
                + UrlText.encode(options.to)
                + "&leavePaths="
                + options.leavePaths);
    text.printPlan(plan);
    return plan;
  }

  public static String refusedSlots(JsonNode plan) {
    return plan.path("parts")
        .valueStream()
        .filter(part -> part.has("refusal"))
        .map(MoveText::slots)
        .collect(Collectors.joining(", "));
  }

  public String startMove(JsonNode plan, ObjectNode body, MoveOptions options) {
    body.put("leavePaths", options.leavePaths);
    if (!options.to.isEmpty()) {
      body.put("to", options.to);
    }
    String id =
        api.post("/skep/v1/nodes/" + plan.at("/from/id").asText() + "/moves", body)
            .path("id")
            .asText();
    text.printLine("Move " + id + " has started; it goes on if this command ends.");
    return id;
  }

  /** Returns the ID of the unfinished move from a node that will end by draining the node. */
  public Optional<String> findDrainMove(String node) {
    return api.get("/skep/v1/moves")
        .path("moves")
        .valueStream()
        .filter(move -> move.at("/from/id").asText().equals(node) && move.path("drain").asBoolean())
        .filter(move -> !hasEnded(move))
        .map(move -> move.path("id").asText())
        .findFirst();
  }

  /** Fetches a move by its ID, or the newest move of a service, slot or node by name. */
  public JsonNode get(String move) throws InterruptedException {
    return Polling.get(api, "/skep/v1/moves/" + UrlText.encode(move));
  }

  /** Prints progress until the move has ended and its tasks run; returns the final state. */
  public JsonNode follow(String name) throws InterruptedException {
    JsonNode move = get(name);
    for (int pollsLeft = MAX_START_POLLS;
        !hasEnded(move) || (!slotsNotRunning(move).isEmpty() && pollsLeft-- > 0); ) {
      text.printChanges(move);
      if (hasEnded(move) && pollsLeft < MAX_START_POLLS - 4) { // give the tasks four polls to start
        slotsNotRunning(move).forEach((slot, why) -> text.printOnce(slot, why, slot + ": " + why));
      }
      Polling.pause();
      move = get(move.path("id").asText());
    }
    text.printChanges(move);
    text.printEnd(move);
    return move;
  }

  /** Also true while only cleanup is left: deleting an aborted move's copy, or awaiting a node. */
  private static boolean hasEnded(JsonNode move) {
    return switch (move.path("phase").asText()) {
      case "done", "failed", "discarding" -> true;
      case "tidying" -> !move.path("waitsFor").asText().isEmpty();
      default -> false;
    };
  }

  private static Map<String, String> slotsNotRunning(JsonNode move) {
    Map<String, String> all = new TreeMap<>();
    move.findValues("notRunning")
        .forEach(slots -> slots.forEachEntry((slot, why) -> all.put(slot, why.asText())));
    return all;
  }

  /** Fails unless all volumes have moved and their tasks run. */
  public static void requireSuccess(JsonNode move) {
    String problem = move.path("problem").asText();
    String unmovedSlots =
        move.path("parts")
            .valueStream()
            .filter(part -> !part.path("moved").asBoolean())
            .map(MoveText::slots)
            .collect(Collectors.joining(", "));
    String from = move.at("/from/name").asText();
    if (!problem.isEmpty()) {
      throw new CommandFailed(
          "the move was aborted: "
              + problem
              + (unmovedSlots.isEmpty()
                  ? ""
                  : "; the data of " + unmovedSlots + " are still on " + from)
              + (move.path("drain").asBoolean() ? "; " + from + " was not drained" : ""));
    }
    if (!slotsNotRunning(move).isEmpty()) {
      throw new CommandFailed(
          "the data has moved, but "
              + String.join(", ", slotsNotRunning(move).keySet())
              + " does not run yet");
    }
  }
}
