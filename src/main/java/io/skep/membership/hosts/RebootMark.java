package io.skep.membership.hosts;

import io.skep.model.spec.node.Maintenance;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The label of a node that {@code skep reboot} has not finished with. As the swarm keeps it, an
 * interrupted run can be resumed from any client, and reboots no host twice.
 *
 * @param boot the ID of the boot that the host had when the run began
 * @param availability the one that the node gets back after its drain
 */
public record RebootMark(Instant began, String boot, String availability) {
  public static final String LABEL = Maintenance.REBOOT_LABEL;

  /** A later command is a new wish, and reboots every host that it names. */
  private static final Duration MAX_RESUME_AGE = Duration.ofDays(1);

  /** Returns the mark of a node; empty if it has none that can be read. */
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
   * Returns the availability that a node has apart from a reboot. Only a node under maintenance has
   * been drained by one; any other may have been changed by an operator since it was marked.
   */
  public static String ownAvailability(ListedNode node) {
    return of(node)
        .filter(_ -> node.isUnderMaintenance() && node.availability().equals("drain"))
        .map(RebootMark::availability)
        .orElse(node.availability());
  }

  /** Whether a command at this time goes on with the run that has set the mark. */
  public boolean isResumedAt(Instant now) {
    return now.isBefore(began.plus(MAX_RESUME_AGE));
  }

  /** Returns the value of the label. */
  public String text() {
    return began.truncatedTo(ChronoUnit.SECONDS) + " " + boot + " " + availability;
  }
}
