package io.skep.leader;

import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the nodes whose clocks are skewed, with each offset in whole seconds. */
public final class WrongClocks {
  private static final Logger LOG = LoggerFactory.getLogger(WrongClocks.class);

  /** Smaller variations of an offset are measurement error and do not count as changes. */
  private static final long TOLERANCE_SECONDS = 2;

  private List<Frame.Clock> current = List.of();

  public List<Frame.Clock> current() {
    return current;
  }

  /** Stores how far each skewed clock is ahead, and logs new ones. Returns whether any changed. */
  public boolean update(Map<NodeId, Duration> offsets, DisplayNames displayNames) {
    List<Frame.Clock> found =
        offsets.entrySet().stream()
            .map(
                each ->
                    new Frame.Clock(
                        each.getKey(),
                        displayNames.node(each.getKey()),
                        Math.round(each.getValue().toMillis() / 1000.0)))
            .sorted(Comparator.comparing(Frame.Clock::name))
            .toList();
    if (isSame(found)) {
      return false;
    }
    found.stream().filter(each -> !isKnown(each)).forEach(each -> LOG.warn("{}", warning(each)));
    current = found;
    return true;
  }

  private boolean isSame(List<Frame.Clock> found) {
    return found.size() == current.size() && found.stream().allMatch(this::isKnown);
  }

  private boolean isKnown(Frame.Clock clock) {
    return current.stream()
        .anyMatch(
            known ->
                known.node().equals(clock.node())
                    && Math.abs(known.seconds() - clock.seconds()) < TOLERANCE_SECONDS);
  }

  public static String warning(Frame.Clock clock) {
    return "The clock of node "
        + clock.name()
        + " is "
        + Math.abs(clock.seconds())
        + " s "
        + (clock.seconds() < 0 ? "behind" : "ahead of")
        + " those of the other nodes: set it there, and have it kept right (by chrony or"
        + " systemd-timesyncd, for example).";
  }
}
