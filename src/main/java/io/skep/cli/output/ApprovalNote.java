package io.skep.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;

/** Prints a note if the response to a dry run says that a second person must approve the change. */
public final class ApprovalNote {
  private ApprovalNote() {}

  public static void print(PrintWriter out, JsonNode plan) {
    if (plan.path("needsApproval").asBoolean()) {
      out.println("note: this change is protected, and needs the approval of a second person");
    }
  }
}
