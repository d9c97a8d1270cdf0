package io.skep.state;

import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.model.EmptiedEvent;
import io.skep.model.Release;
import io.skep.model.spec.NetworkSpec;
import java.util.List;
import java.util.Optional;

/**
 * Tracks whether a swarm whose event log has storage format 1 can still be downgraded to Skep
 * 0.1.0. That may be impossible, because Skep 0.2.0 wrote some events of format 2 before an upgrade
 * was finished. No release has written events of a later format early.
 *
 * @param blockedBy the first event up to {@code checkedIndex} that 0.1.0 cannot read
 */
public record DowngradeCheck(long checkedIndex, Optional<Obstacle> blockedBy) {
  public static final DowngradeCheck INITIAL = new DowngradeCheck(0, Optional.empty());

  /** An event that prevents the downgrade, and the feature that it belongs to. */
  public record Obstacle(long index, String feature) {}

  public DowngradeCheck after(List<LoggedEvent> events) {
    return new DowngradeCheck(
        events.isEmpty() ? checkedIndex : events.getLast().index(),
        blockedBy.or(() -> events.stream().flatMap(each -> obstacle(each).stream()).findFirst()));
  }

  private static Optional<Obstacle> obstacle(LoggedEvent logged) {
    return feature(logged.recorded().event()).map(feature -> new Obstacle(logged.index(), feature));
  }

  private static Optional<String> feature(Object event) {
    return switch (event) {
      case SubscriptionEvent _ -> Optional.of("a subscription"); // to the swarm's events
      case NetworkEvent.ContainerAttached _, NetworkEvent.ContainerDetached _ ->
          Optional.of("a plain container in a network");
      case NetworkEvent.NetworkCreated created when hasNewFields(created.spec()) ->
          Optional.of("a network with --config-from or --aux-address");
      case NodeEvent.NetworksRepaired _ -> Optional.of("a repair of a node's networks");
      // erased by retention
      case HistoryRemoved _, EmptiedEvent _ -> Optional.of("removed history");
      default -> Optional.empty();
    };
  }

  /** Whether 0.1.0 would ignore parts of this spec, and so create a different network. */
  public static boolean hasNewFields(NetworkSpec spec) {
    String from = spec.configFrom();
    List<NetworkSpec.IpamPool> pools = spec.pools();
    return (from != null && !from.isEmpty())
        || (pools != null
            && pools.stream()
                .map(NetworkSpec.IpamPool::auxiliaryAddresses)
                .anyMatch(reserved -> reserved != null && !reserved.isEmpty()));
  }

  /** Returns the oldest release that can read the log of a swarm with this format. */
  public Release oldestRelease(int format) {
    return Release.oldestWithFormat(
        blockedBy.isPresent() ? Math.max(format, Release.V0_2.format()) : format);
  }
}
