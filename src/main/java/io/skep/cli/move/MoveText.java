package io.skep.cli.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import io.skep.model.display.Sizes;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Prints the plan and progress of a move, which transfers local volumes to another node. A "part"
 * is a group of slots (replicas, such as {@code db.1}) that move together.
 */
final class MoveText {
  private static final int PROGRESS_STEPS = 10;

  private final PrintWriter out;
  private final Map<String, String> lastStates = new HashMap<>();
  private final Map<Integer, Long> maxStepByPart = new HashMap<>();

  MoveText(PrintWriter out) {
    this.out = out;
  }

  void printPlan(JsonNode plan) {
    for (JsonNode part : plan.path("parts")) {
      printLine(
          part.has("refusal")
              ? slots(part) + " cannot move: " + part.path("refusal").asText()
              : "%s: from %s to %s, which will have %s left"
                  .formatted(
                      slots(part),
                      plan.at("/from/name").asText(),
                      part.at("/to/name").asText(),
                      Sizes.text(part.path("freeAfter").asLong())));
      for (JsonNode volume : part.path("volumes")) {
        printLine(
            "  volume "
                + volume.path("name").asText()
                + ", "
                + Sizes.text(volume.path("bytes").asLong()));
      }
      for (JsonNode volume : part.path("replaces")) { // volumes that the target already has
        printLine(
            "  warning: %s has other data in its volume %s, from an earlier stay of the slot; they are set aside"
                .formatted(part.at("/to/name").asText(), volume.asText()));
      }
      // The host paths of bind mounts.
      part.path("paths").forEach(path -> printLine("  " + path.asText() + " is not copied"));
    }
  }

  /** Prints each part's new progress. "replaced" lists the target's own volumes, set aside. */
  void printChanges(JsonNode move) {
    JsonNode parts = move.path("parts");
    for (int i = 0; i <= move.path("part").asInt(); i++) { // up to the current part
      JsonNode part = parts.path(i);
      if (part.path("moved").asBoolean()) {
        printOnce(
            "moved " + i,
            "",
            shortSlots(part) + ": its data is on " + part.at("/to/name").asText());
        for (JsonNode copy : part.path("replaced")) {
          printOnce(
              copy.asText(),
              "",
              "%s keeps what it had as volume %s"
                  .formatted(part.at("/to/name").asText(), copy.asText()));
        }
        for (JsonNode copy : part.path("oldCopies")) {
          String from = move.at("/from/name").asText();
          printOnce(
              copy.asText(),
              "",
              "%s: %s keeps the old copy as volume %s"
                  .formatted(shortSlots(part), from, copy.asText()));
        }
      } else if (move.path("problem").asText().isEmpty()) {
        JsonNode progress = move.path("progress");
        boolean isCopying = move.path("phase").asText().equals("copying");
        long step =
            PROGRESS_STEPS
                * progress.path("bytes").asLong()
                / Math.max(1, progress.path("total").asLong());
        // Keep the maximum, because each incremental copy pass counts from 0 again.
        long furthest = maxStepByPart.merge(i, isCopying ? step : PROGRESS_STEPS + 1, Math::max);
        printOnce("part " + i, "step " + furthest, shortSlots(part) + ": " + describeState(move));
      }
    }
    String waitsFor = move.path("waitsFor").asText(); // such as "db.1 stops"
    if (!waitsFor.isEmpty()
        && !waitsFor.endsWith(" stops")
        && move.path("problem").asText().isEmpty()) {
      printOnce("waits", waitsFor, "waiting: " + waitsFor);
    }
  }

  /** Prints a note if the source node has not yet renamed its old copy of the volume. */
  void printEnd(JsonNode move) {
    if (move.path("phase").asText().equals("tidying")) {
      printLine(
          "The old copy still has its real name on %s. That node renames it as soon as it can, and gets no task with the volume until then."
              .formatted(move.at("/from/name").asText()));
    }
  }

  static String describeState(JsonNode move) {
    String to = move.path("parts").path(move.path("part").asInt()).at("/to/name").asText();
    JsonNode progress = move.path("progress");
    String bytes =
        progress.path("total").asLong() == 0
            ? ""
            : ", %s of %s"
                .formatted(
                    Sizes.text(progress.path("bytes").asLong()),
                    Sizes.text(progress.path("total").asLong()));
    if (!move.path("problem").asText().isEmpty()) {
      return "aborted: " + move.path("problem").asText();
    }
    return switch (move.path("phase").asText()) {
      case "copying" -> "copying to " + to + bytes;
      case "stopping", "switching" -> "stopping, to copy the rest";
      case "tidying" -> "moved; setting the old copy aside";
      case "draining" -> "moved; draining the node";
      default -> "moved";
    };
  }

  private static String shortSlots(JsonNode part) {
    int more = part.path("slots").size() - 1;
    return more > 1 ? part.at("/slots/0").asText() + " and " + more + " more" : slots(part);
  }

  static String slots(JsonNode part) {
    return part.path("slots").valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
  }

  /** Prints the message unless this subject was last printed with the same state. */
  void printOnce(String subject, String state, String message) {
    if (!state.equals(lastStates.put(subject, state))) {
      printLine(message);
    }
  }

  void printLine(String message) {
    out.println(PlainText.line(message));
    out.flush();
  }
}
