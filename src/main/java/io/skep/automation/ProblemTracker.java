package io.skep.automation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.model.ObjectRejection;
import io.skep.model.display.PlainText;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the current problem with one service's autoscaling or automatic image updates. Each
 * distinct text is logged once, until the problem is cleared.
 */
final class ProblemTracker {
  /** Keeps a text that differs each time from filling the log. */
  private static final int MAX_REPORTS = 8;

  private static final int MAX_TEXT_LENGTH = 2_000;

  private static final String PAUSED =
      "it waits, because an update is paused; update the service or roll it back";

  private final String service;
  private final Set<String> reported = new HashSet<>();
  private @Nullable AutomationProblem current;

  ProblemTracker(String service) {
    this.service = service;
  }

  /** Returns why a command was refused; empty if it was not, or lost to a concurrent change. */
  static Optional<String> refusalOf(CommandResult result) {
    return result instanceof CommandResult.Refused(var why)
            && !(why instanceof ObjectRejection.OutOfSequence)
            && !(why instanceof ObjectRejection.NotFound)
        ? Optional.of(why.message())
        : Optional.empty();
  }

  /** Sets the current problem; returns a control loop step that logs it, unless already logged. */
  <Q> List<LoopStep<Q>> raise(String text) {
    String brief = PlainText.shortened(text, MAX_TEXT_LENGTH + 1);
    current = new AutomationProblem(service, brief.replaceAll("\\p{C}", " "));
    return reported.size() < MAX_REPORTS && reported.add(brief)
        ? List.of(new LoopStep.Report<>(current))
        : List.of();
  }

  /** Raises a problem while an open (not completed) update is paused, and clears it afterwards. */
  <Q> List<LoopStep<Q>> reportPausedUpdate(Service latest) {
    if (latest.hasPausedUpdate() && !latest.hasNoOpenUpdate()) {
      return raise(PAUSED);
    }
    clearIfItEndsWith(PAUSED);
    return List.of();
  }

  void clearIfItEndsWith(String text) {
    if (current != null && current.text().endsWith(text)) {
      clear();
    }
  }

  void clear() {
    reported.clear();
    current = null;
  }

  Optional<AutomationProblem> current() {
    return Optional.ofNullable(current);
  }
}
