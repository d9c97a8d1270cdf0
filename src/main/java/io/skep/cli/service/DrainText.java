package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.output.TimeText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Prints the plan and the progress of a node's drain. */
final class DrainText {
  private final PrintWriter out;
  private final Map<String, String> lastStatus = new HashMap<>();

  DrainText(PrintWriter out) {
    this.out = out;
  }

  void printPlan(JsonNode plan) {
    for (JsonNode service : plan.path("services")) {
      out.println(service.at("/service/name").asText() + ":");
      PlanText.printEffects(out, service);
      if (service.path("tasks").findValues("node").contains(plan.path("node"))) {
        out.println("tasks stay on the node until they end or can be replaced");
      } else if (service.path("moves").isEmpty()) {
        // "moves" lists the planned task starts and stops.
        out.println("its tasks on the node are stopping");
      }
    }
    for (JsonNode deployment : plan.path("deployments")) {
      out.printf(
          "warning: a deployment of %s is under way; the plan lacks the tasks that it will start%n",
          deployment.path("stack").asText());
    }
    for (JsonNode service : plan.path("services")) {
      if (service.path("goesDown").asBoolean()) {
        out.printf(
            "warning: %s will be down, as no other node can run it%n",
            service.at("/service/name").asText());
      }
    }
    if (plan.path("services").isEmpty()) {
      out.println(plan.path("name").asText() + " has no tasks");
    } else if (plan.has("deadlineAfter")) {
      out.printf(
          "deadline: tasks that are left after %ss are stopped%n", plan.path("deadlineAfter"));
    } else {
      out.println("deadline: never");
    }
    out.flush();
  }

  /**
   * Prints the drain plan without the services that {@code move} relocates first, with their
   * volumes. Each of its "parts" lists slots, such as web.1, and has a "to" if it can be moved.
   */
  void printPlanAfterMove(JsonNode plan, JsonNode move) {
    Set<String> moved =
        move.path("parts")
            .valueStream()
            .filter(part -> part.has("to"))
            .flatMap(part -> part.path("slots").valueStream())
            .map(slot -> slot.asText().replaceFirst("\\.\\d+$", ""))
            .collect(Collectors.toSet());
    ObjectNode rest = plan.deepCopy();
    rest.withArrayProperty("services")
        .removeIf(each -> moved.contains(each.at("/service/name").asText()));
    out.println("Then " + plan.path("name").asText() + " is drained.");
    if (!rest.path("services").isEmpty()) {
      printPlan(rest);
    }
    out.flush();
  }

  void printChangedTasks(JsonNode progress) {
    for (JsonNode task : progress.path("tasks")) {
      String reason = TimeText.localizeTimes(task.path("reason").asText());
      String phase = task.path("phase").asText();
      String status =
          switch (phase) {
            case "waiting" -> reason;
            case "moved" ->
                "moved to " + task.path("to").asText() + (reason.isEmpty() ? "" : "; " + reason);
            case "starting" -> "starting on " + task.path("to").asText("another node");
            case "unreplaced" -> "stopped; " + reason;
            default -> phase + (reason.isEmpty() ? "" : "; " + reason);
          };
      if (!status.equals(lastStatus.put(task.path("task").asText(), status))) {
        out.println(name(task) + ": " + status);
      }
    }
    out.flush();
  }

  void printEnd(JsonNode progress) {
    String state = progress.path("state").asText();
    out.println(
        progress.path("name").asText() + " is " + (state.equals("none") ? "not drained" : state));
    out.flush();
  }

  /** Lists the tasks that missed the deadline or were not replaced. */
  static String faults(JsonNode progress) {
    List<String> faults = new ArrayList<>();
    for (JsonNode task : progress.path("tasks")) {
      if (task.path("overdue").asBoolean()) {
        faults.add(name(task) + " was still there at the deadline");
      }
      if (task.path("phase").asText().equals("unreplaced")) {
        faults.add(name(task) + " runs nowhere else");
      }
    }
    return String.join(", ", faults);
  }

  private static String name(JsonNode task) {
    long slot = task.path("slot").asLong();
    return task.path("service").asText() + (slot == 0 ? "" : "." + slot);
  }
}
