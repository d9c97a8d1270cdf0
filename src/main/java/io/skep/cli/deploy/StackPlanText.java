package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.output.ApprovalNote;
import io.skep.cli.output.TimeText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a deployment's plan as text. Its field "whole" means that it was fully simulated. */
final class StackPlanText {
  private static final String DETAIL_INDENT = "           ";
  private static final int MAX_LISTED_NODES = 8;

  private StackPlanText() {}

  static void print(PrintWriter out, JsonNode plan) {
    if (plan.has("readAs")) {
      out.println(describeFormat(plan));
    }
    if (plan.path("changes").asBoolean()) {
      out.println(
          "Plan for the stack "
              + plan.path("stack").asText()
              + (plan.has("undoes") ? ", to undo " + plan.path("undoes").asText() : "")
              + ":");
      printObjects(out, plan, false);
      plan.path("services")
          .valueStream()
          .filter(each -> !isUnchanged(each))
          .forEach(each -> printService(out, each, plan.path("operation").asText()));
      printObjects(out, plan, true);
      String unchanged =
          joined(
              plan.path("services")
                  .valueStream()
                  .filter(StackPlanText::isUnchanged)
                  .map(each -> each.path("name")));
      if (!unchanged.isEmpty()) {
        printRow(out, "keep", unchanged);
      }
    }
    for (JsonNode group : plan.path("warningGroups")) {
      out.println(
          (group.path("changesBehaviour").asBoolean() ? "warning: " : "note: ")
              + group.path("text").asText());
    }
    if (!plan.has("warningGroups")) { // An older manager does not group warnings.
      plan.path("warnings").forEach(each -> out.println("warning: " + each.asText()));
    }
    plan.path("refusals").forEach(each -> out.println("refused: " + each.asText()));
    ApprovalNote.print(out, plan);
    if (!plan.path("whole").asBoolean() && plan.path("refusals").isEmpty()) {
      out.println("warning: the deployment could not be predicted to its end");
    }
  }

  private static String describeFormat(JsonNode plan) {
    String format = plan.path("readAs").asText();
    return "Read as %s, because %s (to change that: --read-as %s)."
        .formatted(
            switch (format) {
              case "stack" -> "a stack file";
              case "compose" -> "a Compose file";
              default -> "a Compose file of Skep 0.3.0";
            },
            plan.path("readAsReason").asText(),
            format.equals("compose") ? "stack" : "compose");
  }

  private static boolean isUnchanged(JsonNode service) {
    return service.path("action").asText().equals("keep");
  }

  /** Prints non-service steps: removals and starts after the services, the rest before. */
  private static void printObjects(PrintWriter out, JsonNode plan, boolean afterServices) {
    for (JsonNode object : plan.path("objects")) {
      String action = object.path("action").asText();
      if (action.matches("remove|start") == afterServices) {
        printRow(
            out,
            action,
            object.path("kind").asText()
                + " "
                + object.path("name").asText()
                + (object.has("node") ? " on " + object.path("node").asText() : ""));
      }
    }
  }

  private static void printRow(PrintWriter out, String action, String subject) {
    out.printf("  %-7s%s%n", action + " ", subject);
  }

  /** Prints a service's step. A stop, start or restart is shown instead of its label changes. */
  private static void printService(PrintWriter out, JsonNode service, String operation) {
    String action = operation.isEmpty() ? service.path("action").asText() : operation;
    String after = action.equals("remove") ? "" : joined(service.path("after").valueStream());
    printRow(
        out,
        action,
        "service " + service.path("name").asText() + (after.isEmpty() ? "" : ", after " + after));
    List<String> details = new ArrayList<>();
    if (action.equals("create") || service.path("differences").isEmpty()) {
      // "told" is the manager's one-line summary.
      details.add(service.path("told").asText());
    } else if (operation.isEmpty()) {
      service.path("differences").forEach(each -> details.add(each.path("text").asText()));
    }
    // "moves" are the predicted starts and stops of tasks.
    String taskChanges =
        Stream.of("start", "stop")
            .flatMap(kind -> describeTaskChanges(service, kind).stream())
            .collect(Collectors.joining("; "));
    details.add(taskChanges);
    int canaries =
        (int) service.path("moves").valueStream().filter(move -> move.has("canary")).count();
    if (canaries > 0) {
      details.add(
          "first tries "
              + taskCount(canaries)
              + " beside the old ones, and waits for the promotion");
    }
    service
        .path("moves")
        .valueStream()
        .filter(move -> move.has("warning"))
        .forEach(
            move -> details.add("slot " + move.path("slot") + " " + move.path("warning").asText()));
    if (!service.path("pending").isEmpty()) {
      details.add(
          "no node for "
              + taskCount(service.path("pending").size())
              + ": "
              + TimeText.localizeTimes(service.at("/pending/0/error").asText()));
    }
    details.stream()
        .filter(line -> !line.isEmpty())
        .forEach(line -> out.println(DETAIL_INDENT + line));
  }

  private static Optional<String> describeTaskChanges(JsonNode service, String kind) {
    List<String> all =
        service
            .path("moves")
            .valueStream()
            .filter(move -> move.path("action").asText().equals(kind))
            .filter(move -> move.has("name")) // A task that has no node yet is left out.
            .map(move -> move.path("name").asText())
            .toList();
    Set<String> nodes = new TreeSet<>(all);
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%ss %s on %s"
                .formatted(
                    kind,
                    taskCount(all.size()),
                    nodes.size() > MAX_LISTED_NODES
                        ? nodes.size() + " nodes"
                        : String.join(", ", nodes)));
  }

  private static String taskCount(int count) {
    return count + (count == 1 ? " task" : " tasks");
  }

  private static String joined(Stream<JsonNode> names) {
    return names.map(JsonNode::asText).collect(Collectors.joining(", "));
  }
}
