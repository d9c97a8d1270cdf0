package io.skep.automation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Why the autoscaling or automatic image updates that a service's labels request do not work. */
public record AutomationProblem(String serviceName, String text) {
  private static final int MAX_SHOWN = 3;

  /** Summarizes the problems in one line; empty if there are none. */
  public static Optional<String> summary(List<AutomationProblem> problems) {
    String first =
        problems.stream()
            .map(each -> "service " + each.serviceName + ": " + each.text)
            .sorted()
            .limit(MAX_SHOWN)
            .collect(Collectors.joining(". "));
    int more = problems.size() - MAX_SHOWN;
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(more > 0 ? first + ". And " + more + " more; see skep log" : first);
  }
}
