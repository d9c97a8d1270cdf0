package io.skep.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;

/** Tells the reader of a plan that carrying it out takes a second person. */
public final class ApprovalNote {
  private ApprovalNote() {}

  /** Prints the note if the answer of a dry run calls for it. */
  public static void print(PrintWriter out, JsonNode plan) {
    if (plan.path("needsApproval").asBoolean()) {
      out.println("note: this change is protected, and needs the approval of a second person");
    }
  }
}
