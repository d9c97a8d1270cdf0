package io.skep.command.admission;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterCommand.FinishUpgrade;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.NodeCommand.ReportNetworkRepairs;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.model.spec.DataPolicy;
import io.skep.state.DowngradeCheck;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses commands that the swarm's storage format (the version of its stored events) does not
 * allow. A swarm of format 1 stays readable for Skep 0.1.0. But Skep 0.2.0 wrote the events of the
 * features in {@link #format2Feature} in any format, so a swarm that uses one of them already
 * cannot be downgraded, and may use them all.
 */
public final class StorageFormatRules {
  private StorageFormatRules() {}

  /** Returns why a command to any entity must be refused; empty if the format allows it. */
  public static Optional<Rejection> check(SwarmView view, Object command) {
    if (command instanceof FinishUpgrade(int format)) {
      return DeviceRules.checkUpgrade(view, format)
          .or(() -> ContainerOptionRules.checkUpgrade(view, format))
          .or(() -> PinnedImageRules.checkUpgrade(view, format));
    }
    if (command instanceof ClusterCommand.AdoptDefaults
        && !view.supports(Feature.ADOPTED_DEFAULTS)) {
      return Optional.of(Feature.ADOPTED_DEFAULTS.unsupportedRejection());
    }
    if (command instanceof CreatePayload create // a secret or config
        && create.spec().hasDriver()
        && !view.supports(Feature.SECRET_DRIVERS)) {
      return Optional.of(Feature.SECRET_DRIVERS.unsupportedRejection());
    }
    if (command instanceof ClusterCommand.UpdateSwarm update
        // The data policy says when a replica may leave the node that has its local volumes.
        && !DataPolicy.ofSwarm(update.spec().labels()).equals(DataPolicy.DEFAULT)
        && !view.supports(Feature.DEFAULT_DATA_POLICY)) {
      return Optional.of(Feature.DEFAULT_DATA_POLICY.unsupportedRejection());
    }
    return format2Feature(command)
        .filter(_ -> staysDowngradable(view))
        .map(Feature::unsupportedRejection);
  }

  private static Optional<Feature> format2Feature(Object command) {
    return switch (command) {
      case CreateSubscription _ -> Optional.of(Feature.SUBSCRIPTIONS);
      case AttachContainer _ -> Optional.of(Feature.PLAIN_CONTAINERS);
      case CreateNetwork create when DowngradeCheck.hasNewFields(create.spec()) ->
          Optional.of(Feature.NETWORK_OPTIONS);
      case ReportNetworkRepairs _ -> Optional.of(Feature.NETWORK_REPAIR_RECORDS);
      case HistoryRemoved _ -> Optional.of(Feature.RETENTION);
      default -> Optional.empty();
    };
  }

  /** Whether the swarm can still be downgraded to Skep 0.1.0, so that writes must stay readable. */
  public static boolean staysDowngradable(SwarmView view) {
    return view.cluster() != null
        && !view.supports(Feature.RETENTION)
        && view.horizon().index() == 0 // No history has been removed.
        && view.shared().subscriptions().isEmpty()
        && view.shared().networks().values().stream()
            .allMatch(network -> network.value().containers().isEmpty());
  }

  /** Describes the features that are silently inactive until the upgrade is finished. */
  public static List<String> inactiveFeatureNotices(SwarmView view) {
    return Stream.of(Feature.EXEC_RECORDS, Feature.ENDING_APPROVALS, Feature.RETENTION)
        .filter(feature -> view.cluster() != null && !view.supports(feature))
        // ENDING_APPROVALS (using up a second user's consent) needs access control, which has a CA.
        .filter(feature -> feature != Feature.ENDING_APPROVALS || view.policy().ca() != null)
        .filter(feature -> feature != Feature.RETENTION || staysDowngradable(view))
        .map(feature -> "Until you run 'skep upgrade finish', " + feature.behaviorWithout() + ".")
        .toList();
  }
}
