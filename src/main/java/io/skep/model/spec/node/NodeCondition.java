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
 * Something that a node cannot do, and why. A healthy node has no conditions, and a sick one at
 * most one of each type.
 *
 * @param type a {@link Type}; a later release may report others, which are only shown
 * @param message the cause and the remedy
 * @param address of the second host, for {@link Type#DUPLICATE_IDENTITY}
 * @param since when the managers recorded it; null before that
 */
@DockerJson
public record NodeCondition(
    String type, String message, @Nullable String address, @Nullable Instant since) {
  /** The most conditions that are recorded for a node. */
  public static final int MAX_PER_NODE = 16;

  private static final int MAX_MESSAGE_LENGTH = 1_000;
  private static final int MAX_TYPE_LENGTH = 64;

  /** Which tasks a node with a condition cannot start. */
  private enum Blocks {
    ALL_TASKS,
    TASKS_WITH_NETWORKS,
    NOTHING
  }

  /** The kinds of conditions, the most serious first. */
  public enum Type implements ApiString {
    /** The engine is stopped, or does not answer. */
    ENGINE_UNAVAILABLE("EngineUnavailable", "engine unavailable", Blocks.ALL_TASKS),
    /** The disk of the daemon or of the engine is full. */
    DISK_FULL("DiskFull", "disk full", Blocks.ALL_TASKS),
    /** That disk is read-only, or writes fail for another reason than space. */
    DISK_READ_ONLY("DiskReadOnly", "disk read-only", Blocks.ALL_TASKS),
    /** The host has lost the address at which the other nodes look for it. */
    ADDRESS_CHANGED("AddressChanged", "address changed", Blocks.ALL_TASKS),
    /** The node fails to apply the swarm's networks to its kernel. */
    NETWORK_UNAVAILABLE("NetworkUnavailable", "networks unavailable", Blocks.TASKS_WITH_NETWORKS),
    /** The leader lacks events that the node has acted on, so the node takes no orders. */
    LEADER_BEHIND("LeaderBehind", "leader behind", Blocks.NOTHING),
    /** A second host connects with the node's certificate. */
    DUPLICATE_IDENTITY("DuplicateIdentity", "duplicate identity", Blocks.NOTHING),
    /** The node's certificate or the root is not valid, or is about to expire. */
    CERTIFICATE_INVALID("CertificateInvalid", "certificate invalid", Blocks.NOTHING),
    /** The node's clock differs from those of most nodes. */
    CLOCK_WRONG("ClockWrong", "clock wrong", Blocks.NOTHING),
    /** A CSI driver of the node does not answer. */
    DRIVER_UNAVAILABLE("DriverUnavailable", "CSI driver unavailable", Blocks.NOTHING),
    /** The way to another node, or the way back, loses all packets of overlay networks. */
    OVERLAY_BLOCKED("OverlayBlocked", "overlay blocked", Blocks.NOTHING),
    /** The way to another node loses packets of the size that a network uses. */
    LARGE_PACKETS_LOST("LargePacketsLost", "large packets lost", Blocks.NOTHING),
    /** The host lacks what overlay networks need; its tasks run without them. */
    NETWORK_UNSUPPORTED("NetworkUnsupported", "networks unsupported", Blocks.NOTHING),
    /** The node was promoted, but another program has its control port. */
    PROMOTION_BLOCKED("PromotionBlocked", "promotion blocked", Blocks.NOTHING),
    /** Backups are set up on the node, but none has succeeded in time. */
    BACKUP_OVERDUE("BackupOverdue", "backup overdue", Blocks.NOTHING);

    private final String text;
    private final String summary;
    private final Blocks blocks;

    Type(String text, String summary, Blocks blocks) {
      this.text = text;
      this.summary = summary;
      this.blocks = blocks;
    }

    /** Returns a condition of this type. */
    public NodeCondition because(String message) {
      return new NodeCondition(text, message, null, null);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** Takes absent texts as empty. */
  public NodeCondition {
    type = Objects.requireNonNullElse(type, "");
    message = Objects.requireNonNullElse(message, "");
  }

  /** Returns the type; empty if this release does not know it. */
  public Optional<Type> knownType() {
    return Arrays.stream(Type.values()).filter(each -> each.is(type)).findFirst();
  }

  /** Returns a few words for the type, such as {@code disk full}. */
  public String summary() {
    return knownType().map(known -> known.summary).orElse(type);
  }

  /** Whether the node cannot start a task that does, or does not, use the swarm's networks. */
  public boolean blocks(boolean usesNetworks) {
    return switch (knownType().map(known -> known.blocks).orElse(Blocks.NOTHING)) {
      case ALL_TASKS -> true;
      case TASKS_WITH_NETWORKS -> usesNetworks;
      case NOTHING -> false;
    };
  }

  /** Returns it as the managers store a node's report: single lines of a limited length. */
  public NodeCondition sanitized() {
    return new NodeCondition(
        shortened(type, MAX_TYPE_LENGTH), shortened(message, MAX_MESSAGE_LENGTH), null, null);
  }

  private static String shortened(String text, int maxLength) {
    String line = PlainText.line(text);
    // The middle goes, since the remedy is at the end.
    return line.length() <= maxLength
        ? line
        : line.substring(0, maxLength / 2 - 3)
            + "..."
            + line.substring(line.length() - maxLength / 2);
  }

  /** Returns it with another time of its beginning. */
  public NodeCondition withSince(@Nullable Instant time) {
    return new NodeCondition(type, message, address, time);
  }
}
