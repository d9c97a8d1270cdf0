package io.skep.model.spec;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The label that marks slots to move: a revision and the slots, as {@code 7:,1,4,}. */
public final class RebalanceLabel {
  /** The name of the label. */
  public static final String LABEL = "io.skep.rebalance";

  private static final Pattern REVISION = Pattern.compile("(\\d{1,18}):");

  private RebalanceLabel() {}

  /** Returns the spec with the label: the tasks of these slots from before the revision move. */
  public static ServiceSpec set(ServiceSpec spec, long revision, List<Long> slots) {
    return spec.withLabel(
        LABEL,
        slots.stream().map(String::valueOf).collect(Collectors.joining(",", revision + ":,", ",")));
  }

  /** Returns the revision that moves the slot; 0 if there is none. */
  public static long revision(ServiceSpec spec, long slot) {
    return spec.label(LABEL)
        .filter(value -> value.contains("," + slot + ","))
        .map(REVISION::matcher)
        .filter(Matcher::lookingAt)
        .map(revision -> Long.parseLong(revision.group(1)))
        .orElse(0L);
  }
}
