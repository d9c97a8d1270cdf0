package io.skep.model.spec.node;

import io.skep.model.display.PlainText;
import io.skep.model.json.ApiString;
import io.skep.model.json.DockerJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A problem that a node has. A healthy node has no conditions; any node has at most one per type.
 *
 * @param type the name of a {@link Type}; unknown types from a later release are only displayed
 * @param message the cause and the remedy
 * @param address the second host's address, for {@link Type#DUPLICATE_IDENTITY}
 * @param since when the managers recorded the condition; null until then
 */
@DockerJson
public record NodeCondition(
    String type, String message, @Nullable String address, @Nullable Instant since) {
  public static final int MAX_PER_NODE = 16;

  private static final int MAX_MESSAGE_LENGTH = 1_000;
  private static final int MAX_TYPE_LENGTH = 64;

  private enum BlockedTasks {
    ALL_TASKS,
    TASKS_WITH_NETWORKS,
    NOTHING
  }

  /** The kinds of conditions, the most serious first. */
  public enum Type implements ApiString {
    /** The Docker engine is stopped or does not respond. */
    ENGINE_UNAVAILABLE("EngineUnavailable", "engine unavailable", BlockedTasks.ALL_TASKS),
    /** The disk of the Skep daemon or of the Docker engine is full. */
    DISK_FULL("DiskFull", "disk full", BlockedTasks.ALL_TASKS),
    /** The daemon's or engine's disk is read-only, or writes fail although it is not full. */
    DISK_READ_ONLY("DiskReadOnly", "disk read-only", BlockedTasks.ALL_TASKS),
    /** The host no longer has the address that it advertises to the other nodes. */
    ADDRESS_CHANGED("AddressChanged", "address changed", BlockedTasks.ALL_TASKS),
    /** The node fails to apply the swarm's networks to its kernel. */
    NETWORK_UNAVAILABLE(
        "NetworkUnavailable", "networks unavailable", BlockedTasks.TASKS_WITH_NETWORKS),
    /** The leader is missing events that the node has acted on, so the node ignores the leader. */
    LEADER_BEHIND("LeaderBehind", "leader behind", BlockedTasks.NOTHING),
    /** A second host connects with the node's certificate. */
    DUPLICATE_IDENTITY("DuplicateIdentity", "duplicate identity", BlockedTasks.NOTHING),
    /** The node's certificate or the root certificate is invalid or about to expire. */
    CERTIFICATE_INVALID("CertificateInvalid", "certificate invalid", BlockedTasks.NOTHING),
    /** The node's clock differs from the clocks of the majority of nodes. */
    CLOCK_WRONG("ClockWrong", "clock wrong", BlockedTasks.NOTHING),
    DRIVER_UNAVAILABLE("DriverUnavailable", "CSI driver unavailable", BlockedTasks.NOTHING),
    /** All overlay network packets to or from another node are lost. */
    OVERLAY_BLOCKED("OverlayBlocked", "overlay blocked", BlockedTasks.NOTHING),
    /** Packets as large as a network's MTU are lost on the path to another node. */
    LARGE_PACKETS_LOST("LargePacketsLost", "large packets lost", BlockedTasks.NOTHING),
    /** The host cannot support overlay networks; its tasks run without them. */
    NETWORK_UNSUPPORTED("NetworkUnsupported", "networks unsupported", BlockedTasks.NOTHING),
    /** The node was promoted, but another program is using its control port. */
    PROMOTION_BLOCKED("PromotionBlocked", "promotion blocked", BlockedTasks.NOTHING),
    /** Backups are set up on the node, but none has succeeded in time. */
    BACKUP_OVERDUE("BackupOverdue", "backup overdue", BlockedTasks.NOTHING);

    private final String text;
    private final String summary;
    private final BlockedTasks blockedTasks;

    Type(String text, String summary, BlockedTasks blockedTasks) {
      this.text = text;
      this.summary = summary;
      this.blockedTasks = blockedTasks;
    }

    public NodeCondition withMessage(String message) {
      return new NodeCondition(text, message, null, null);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  public NodeCondition {
    type = Objects.requireNonNullElse(type, "");
    message = Objects.requireNonNullElse(message, "");
  }

  /** Returns the type whose API string is {@link #type}; empty if this release has none. */
  public Optional<Type> knownType() {
    return Arrays.stream(Type.values()).filter(each -> each.is(type)).findFirst();
  }

  /** Returns a short description of the type, such as {@code disk full}. */
  public String summary() {
    return knownType().map(known -> known.summary).orElse(type);
  }

  /** Whether this condition prevents a task from starting, given whether it uses swarm networks. */
  public boolean blocksTasks(boolean usesNetworks) {
    return switch (knownType().map(known -> known.blockedTasks).orElse(BlockedTasks.NOTHING)) {
      case ALL_TASKS -> true;
      case TASKS_WITH_NETWORKS -> usesNetworks;
      case NOTHING -> false;
    };
  }

  /** Returns the form in which managers store a node's report: single lines of limited length. */
  public NodeCondition sanitized() {
    return new NodeCondition(
        shortened(type, MAX_TYPE_LENGTH), shortened(message, MAX_MESSAGE_LENGTH), null, null);
  }

  private static String shortened(String text, int maxLength) {
    String line = PlainText.line(text);
    // Cut out the middle, because the remedy is at the end of the message.
    return line.length() <= maxLength
        ? line
        : line.substring(0, maxLength / 2 - 3)
            + "..."
            + line.substring(line.length() - maxLength / 2);
  }

  public NodeCondition withSince(@Nullable Instant time) {
    return new NodeCondition(type, message, address, time);
  }
}
