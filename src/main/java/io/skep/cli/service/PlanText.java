package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.output.ApprovalNote;
import io.skep.cli.output.TimeText;
import io.skep.model.display.PlainText;
import java.io.PrintWriter;

/**
 * Prints the plan for a change to a service, from a dry run. In its JSON, {@code told} summarizes
 * the change, {@code moves} are the task starts and stops, {@code whole} says that the simulation
 * ran to its end after {@code seconds}, and {@code assumes} names the simulation's assumptions.
 */
final class PlanText {
  private static final String ROW = "%10s  %-6s %-6s %s%n";

  private PlanText() {}

  static void print(PrintWriter out, JsonNode plan) {
    String name = plan.at("/service/name").asText();
    out.println(
        plan.has("told")
            ? "%s: %s (revision %s to %s)"
                .formatted(
                    name,
                    plan.path("told").asText(),
                    plan.at("/revision/from").asText(),
                    plan.at("/revision/to").asText())
            : name + ": a new service");
    long unchanged = printEffects(out, plan);
    out.printf(
        "%d tasks stay; %s after %ss, if %s%n",
        unchanged,
        plan.path("whole").asBoolean()
            ? plan.path("updateStatus").asText("settled")
            : "not settled",
        plan.path("seconds").asText(),
        plan.path("assumes").asText());
    plan.path("warnings")
        .forEach(warning -> out.println("warning: " + PlainText.line(warning.asText())));
    ApprovalNote.print(out, plan);
  }

  private static String canarySuffix(JsonNode task) {
    return task.path("canary").asBoolean() ? " (canary)" : "";
  }

  /** Prints what happens to the tasks of a service, and returns how many stay. */
  static int printEffects(PrintWriter out, JsonNode plan) {
    if (!plan.path("moves").isEmpty()) {
      out.printf(ROW, "AFTER", "DO", "SLOT", "NODE");
    }
    for (JsonNode move : plan.path("moves")) {
      out.printf(
          ROW,
          move.path("after").asText() + "s",
          move.path("action").asText(),
          move.path("slot").asText(),
          move.path("name").asText("-") + canarySuffix(move));
    }
    for (JsonNode move : plan.path("moves")) {
      if (move.has("warning")) {
        out.printf("slot %s %s%n", move.path("slot"), move.path("warning").asText());
      }
    }
    int unchanged = 0;
    for (JsonNode task : plan.path("tasks")) {
      if (task.path("action").asText().equals("wait")) {
        out.printf(
            "slot %s waits: %s%n",
            task.path("slot") + canarySuffix(task),
            TimeText.localizeTimes(task.path("error").asText())
                + (task.has("canary") ? "; it would be rolled back" : ""));
      }
      unchanged += task.path("action").asText().equals("keep") ? 1 : 0;
    }
    return unchanged;
  }
}
