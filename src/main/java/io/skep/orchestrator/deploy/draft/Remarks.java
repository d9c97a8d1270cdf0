package io.skep.orchestrator.deploy.draft;

import io.skep.model.display.PlainText;
import java.util.LinkedHashSet;
import java.util.Set;

/** What the checks of the nodes' answers have found. Names from nodes may have any characters. */
final class Remarks {
  final Set<String> problems = new LinkedHashSet<>();
  final Set<String> warnings = new LinkedHashSet<>();
  final Set<String> notes = new LinkedHashSet<>();

  void refuse(String subject, String text) {
    problems.add(line(subject, text));
  }

  void warn(String subject, String text) {
    warnings.add(line(subject, text));
  }

  void note(String subject, String text) {
    notes.add(line(subject, text));
  }

  /** Refuses if the condition holds, and warns otherwise. */
  void refuseIf(boolean condition, String subject, String text) {
    (condition ? problems : warnings).add(line(subject, text));
  }

  private static String line(String subject, String text) {
    return PlainText.line(subject + ": " + text);
  }
}
