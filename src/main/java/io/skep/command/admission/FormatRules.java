package io.skep.command.admission;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterCommand.FinishUpgrade;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.NodeCommand.ReportRepairs;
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
 * features in {@link #secondFormatFeature} in any format, so a swarm that uses one of them already
 * cannot be downgraded, and may use them all.
 */
public final class FormatRules {
  private FormatRules() {}

  /** Returns why a command to any entity must be refused; empty if the format allows it. */
  public static Optional<Rejection> check(SwarmView view, Object command) {
    if (command instanceof FinishUpgrade(int format)) {
      return DeviceRules.checkUpgrade(view, format)
          .or(() -> OptionRules.checkUpgrade(view, format))
          .or(() -> PinnedImageRules.checkUpgrade(view, format));
    }
    if (command instanceof ClusterCommand.AdoptDefaults && !view.allows(Feature.ADOPTED_DEFAULTS)) {
      return Optional.of(Feature.ADOPTED_DEFAULTS.refusal());
    }
    if (command instanceof CreatePayload create
        && create.spec().hasDriver()
        && !view.allows(Feature.SECRET_DRIVERS)) {
      return Optional.of(Feature.SECRET_DRIVERS.refusal());
    }
    if (command instanceof ClusterCommand.UpdateSwarm update
        && !DataPolicy.ofSwarm(update.spec().labels()).equals(DataPolicy.DEFAULT)
        && !view.allows(Feature.DEFAULT_DATA_POLICY)) {
      return Optional.of(Feature.DEFAULT_DATA_POLICY.refusal());
    }
    return secondFormatFeature(command).filter(_ -> keepsFirstFormat(view)).map(Feature::refusal);
  }

  private static Optional<Feature> secondFormatFeature(Object command) {
    return switch (command) {
      case CreateSubscription _ -> Optional.of(Feature.SUBSCRIPTIONS);
      case AttachContainer _ -> Optional.of(Feature.PLAIN_CONTAINERS);
      case CreateNetwork create when DowngradeCheck.hasNewFields(create.spec()) ->
          Optional.of(Feature.NETWORK_OPTIONS);
      case ReportRepairs _ -> Optional.of(Feature.REPAIR_RECORDS);
      case HistoryRemoved _ -> Optional.of(Feature.RETENTION);
      default -> Optional.empty();
    };
  }

  /** Whether the swarm can still be downgraded to Skep 0.1.0, so that writes must stay readable. */
  public static boolean keepsFirstFormat(SwarmView view) {
    return view.cluster() != null
        && !view.allows(Feature.RETENTION)
        && view.horizon().index() == 0 // No history has been removed.
        && view.shared().subscriptions().isEmpty()
        && view.shared().networks().values().stream()
            .allMatch(network -> network.value().containers().isEmpty());
  }

  /** Describes the features that are silently inactive until the upgrade is finished. */
  public static List<String> inactiveFeatureNotices(SwarmView view) {
    return Stream.of(Feature.EXEC_RECORDS, Feature.APPROVAL_ENDS, Feature.RETENTION)
        .filter(feature -> view.cluster() != null && !view.allows(feature))
        // Approvals matter only if access control is on.
        .filter(feature -> feature != Feature.APPROVAL_ENDS || view.policy().ca() != null)
        .filter(feature -> feature != Feature.RETENTION || keepsFirstFormat(view))
        .map(feature -> "Until you run 'skep upgrade finish', " + feature.fallback() + ".")
        .toList();
  }
}
