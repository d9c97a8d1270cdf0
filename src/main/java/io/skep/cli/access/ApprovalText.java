package io.skep.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.output.Table;
import java.io.PrintWriter;
import java.util.List;

/** Prints requests for a second person's approval, with one line for each change they make. */
final class ApprovalText {
  private ApprovalText() {}

  static void print(JsonNode approvals, PrintWriter out) {
    Table table = new Table("ID", "SUBJECT", "STATE", "APPROVER", "EXPIRES", "REQUEST");
    for (JsonNode each : approvals) {
      table.add(
          each.path("id").asText(),
          each.path("subject").asText(),
          each.path("state").asText()
              + (each.has("endedBy") ? " by " + each.path("endedBy").asText() : ""),
          each.path("approver").asText(""),
          each.path("expires").asText().replaceFirst("\\.\\d+Z$", "Z"),
          requestSummary(each));
      changes(each).forEach(change -> table.add("", "", "", "", "", "  " + change));
      if (each.has("reason")) {
        table.add("", "", "", "", "", "  reason: " + each.path("reason").asText());
      }
    }
    table.print(out);
  }

  static void printApproved(JsonNode approval, PrintWriter out) {
    out.println(approval.path("subject").asText() + " may now: " + requestSummary(approval));
    changes(approval).forEach(change -> out.println("  " + change));
  }

  /** Returns the one-line summary of the request, without the list of changes at its end. */
  private static String requestSummary(JsonNode approval) {
    String line = approval.path("request").asText();
    String changes = String.join(", ", changes(approval));
    return line.endsWith(changes)
        ? line.substring(0, line.length() - changes.length()).strip()
        : line;
  }

  private static List<String> changes(JsonNode approval) {
    return approval.path("changes").valueStream().map(JsonNode::asText).toList();
  }
}
