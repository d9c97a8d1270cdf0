package io.skep.membership.hosts;

import io.skep.model.spec.node.Maintenance;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The label on a node that {@code skep reboot} has not finished with. Because the swarm stores it,
 * an interrupted run can be resumed from any client, and reboots no host twice. It holds the start
 * of the run, the host's boot ID at that time, and the availability to restore after the drain.
 */
public record RebootMark(Instant began, String bootId, String availability) {
  public static final String LABEL = Maintenance.REBOOT_LABEL;

  /** A {@code skep reboot} after this time does not resume, but reboots all hosts it names. */
  private static final Duration MAX_RESUME_AGE = Duration.ofDays(1);

  /** Parses a node's label; empty if it is missing or malformed. */
  public static Optional<RebootMark> of(ListedNode node) {
    String[] parts = node.labels().getOrDefault(LABEL, "").split(" ", -1);
    try {
      return parts.length == 3 && parts[2].matches("active|pause|drain")
          ? Optional.of(new RebootMark(Instant.parse(parts[0]), parts[1], parts[2]))
          : Optional.empty();
    } catch (DateTimeParseException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Returns the availability to restore after a reboot. The stored value applies only while the
   * node is drained for maintenance, because otherwise an operator may have changed it since.
   */
  public static String originalAvailability(ListedNode node) {
    return of(node)
        .filter(_ -> node.isUnderMaintenance() && node.availability().equals("drain"))
        .map(RebootMark::availability)
        .orElse(node.availability());
  }

  public boolean isResumableAt(Instant now) {
    return now.isBefore(began.plus(MAX_RESUME_AGE));
  }

  public String labelValue() {
    return began.truncatedTo(ChronoUnit.SECONDS) + " " + bootId + " " + availability;
  }
}
