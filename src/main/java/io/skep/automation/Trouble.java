package io.skep.automation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Why the autoscaling or image tracking that a service's labels request does not work. */
public record Trouble(String service, String text) {
  private static final int MOST_SHOWN = 3;

  /** Summarizes the problems in one line; empty if there are none. */
  public static Optional<String> summary(List<Trouble> troubles) {
    String first =
        troubles.stream()
            .map(each -> "service " + each.service + ": " + each.text)
            .sorted()
            .limit(MOST_SHOWN)
            .collect(Collectors.joining(". "));
    int more = troubles.size() - MOST_SHOWN;
    return troubles.isEmpty()
        ? Optional.empty()
        : Optional.of(more > 0 ? first + ". And " + more + " more; see skep log" : first);
  }
}
