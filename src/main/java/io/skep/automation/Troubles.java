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
 * Tracks the current problem with one service's autoscaling or image tracking. Each distinct text
 * is logged once, until the problem is cleared.
 */
final class Troubles {
  /** Keeps a text that differs each time from filling the log. */
  private static final int MOST_REPORTS = 8;

  private static final int LONGEST = 2_000;

  private static final String PAUSED =
      "it waits, because an update is paused; update the service or roll it back";

  private final String service;
  private final Set<String> reported = new HashSet<>();
  private @Nullable Trouble present;

  Troubles(String service) {
    this.service = service;
  }

  /** Returns why a command was refused; empty if it was not, or lost to a concurrent change. */
  static Optional<String> of(CommandResult result) {
    return result instanceof CommandResult.Refused(var why)
            && !(why instanceof ObjectRejection.OutOfSequence)
            && !(why instanceof ObjectRejection.NotFound)
        ? Optional.of(why.message())
        : Optional.empty();
  }

  /** Sets the current problem, and returns a step that logs it unless it was already logged. */
  <Q> List<Step<Q>> raise(String text) {
    String brief = PlainText.shortened(text, LONGEST + 1);
    present = new Trouble(service, brief.replaceAll("\\p{C}", " "));
    return reported.size() < MOST_REPORTS && reported.add(brief)
        ? List.of(new Step.Report<>(present))
        : List.of();
  }

  /** Raises a problem while the service's update is paused, and clears it afterwards. */
  <Q> List<Step<Q>> followPause(Service now) {
    if (now.hasPaused() && !now.hasSettled()) {
      return raise(PAUSED);
    }
    clearIfItEndsWith(PAUSED);
    return List.of();
  }

  void clearIfItEndsWith(String text) {
    if (present != null && present.text().endsWith(text)) {
      clear();
    }
  }

  void clear() {
    reported.clear();
    present = null;
  }

  Optional<Trouble> present() {
    return Optional.ofNullable(present);
  }
}
