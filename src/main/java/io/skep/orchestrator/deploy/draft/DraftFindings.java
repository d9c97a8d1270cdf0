package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.StackChanges;
import io.skep.model.display.PlainText;
import io.skep.model.stack.StackInterpretation;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the refusals, warnings and harmless notes from the checks of a {@link Draft} (a planned
 * deployment). Sanitizes each line, because names reported by nodes may contain any characters.
 */
final class DraftFindings {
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

  void refuseOrWarn(boolean refuse, String subject, String text) {
    (refuse ? problems : warnings).add(line(subject, text));
  }

  /** Returns the draft with these findings added, and its changes replaced. */
  Draft addTo(Draft draft, StackChanges changes) {
    // How the files were read (Compose or stack format); it marks which warnings are harmless.
    StackInterpretation interpretation = draft.interpretation();
    return new Draft(
        draft.spec(),
        changes,
        draft.view(),
        draft.comparedObjects(),
        Stream.of(warnings, draft.warnings(), notes).flatMap(Collection::stream).toList(),
        Stream.concat(draft.problems().stream(), problems.stream()).toList(),
        interpretation == null
            ? null
            : new StackInterpretation(
                interpretation.format(),
                interpretation.reason(),
                Stream.concat(interpretation.harmlessWarnings().stream(), notes.stream())
                    .collect(Collectors.toSet())));
  }

  private static String line(String subject, String text) {
    return PlainText.line(subject + ": " + text);
  }
}
