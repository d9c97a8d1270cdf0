package io.skep.model.spec;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The service label that marks the slots (replicas) whose tasks {@code skep rebalance} moves to
 * other nodes. Its value is a revision of the service's spec and the slots: {@code 7:,1,4,}.
 */
public final class RebalanceLabel {
  public static final String LABEL = "io.skep.rebalance";

  private static final Pattern REVISION = Pattern.compile("(\\d{1,18}):");

  private RebalanceLabel() {}

  /** Sets the label, so that the tasks of these slots that are older than the revision move. */
  public static ServiceSpec set(ServiceSpec spec, long revision, List<Long> slots) {
    return spec.withLabel(
        LABEL,
        slots.stream().map(String::valueOf).collect(Collectors.joining(",", revision + ":,", ",")));
  }

  /** Returns the revision before which the slot's task must move; 0 if the slot is not marked. */
  public static long requestedAtRevision(ServiceSpec spec, long slot) {
    return spec.label(LABEL)
        .filter(value -> value.contains("," + slot + ","))
        .map(REVISION::matcher)
        .filter(Matcher::lookingAt)
        .map(revision -> Long.parseLong(revision.group(1)))
        .orElse(0L);
  }
}
