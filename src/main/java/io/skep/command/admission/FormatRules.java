package io.skep.command.admission;

import io.skep.entity.access.AccessEvent;
import io.skep.entity.cluster.ClusterCommand.FinishUpgrade;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.NodeCommand.ReportRepairs;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.model.Rejection;
import io.skep.model.Release;
import io.skep.model.spec.PayloadSpec;
import io.skep.state.SwarmView;
import io.skep.state.WayBack;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a swarm of format 1 readable for Skep 0.1.0. Skep 0.2.0 wrote the events of these features
 * in any format, so a swarm that uses one of them has no way back to lose, and keeps them all.
 */
public final class FormatRules {
  /** The feature would write what the release of the swarm's format cannot read. */
  record NeedsFinishedUpgrade(String feature, Release release) implements Rejection {
    NeedsFinishedUpgrade(String feature) {
      this(feature, Release.FIRST);
    }

    @Override
    public Code code() {
      return Code.FAILED_PRECONDITION;
    }

    @Override
    public String message() {
      return "%s is unknown to Skep %s: upgrade all nodes, then run 'skep upgrade finish'"
          .formatted(feature, release.version());
    }
  }

  private FormatRules() {}

  /** Returns why a command to any entity must be refused; empty if the format allows it. */
  public static Optional<Rejection> against(SwarmView view, Object command) {
    if (command instanceof FinishUpgrade(int format)) {
      return DeviceRules.againstFormat(view, format);
    }
    if (command instanceof CreatePayload create
        && create.spec().hasDriver()
        && view.format() < PayloadSpec.DRIVERS_FORMAT) {
      return Optional.of(new NeedsFinishedUpgrade("a secret with a driver", Release.SECOND));
    }
    return feature(command).filter(_ -> keepsFirstFormat(view)).map(NeedsFinishedUpgrade::new);
  }

  private static Optional<String> feature(Object command) {
    return switch (command) {
      case CreateSubscription _ -> Optional.of("a subscription");
      case AttachContainer _ -> Optional.of("a plain container in a network of the swarm");
      case CreateNetwork create when WayBack.hasNewFields(create.spec()) ->
          Optional.of("a network with --config-from or --aux-address");
      case ReportRepairs _ -> Optional.of("a record of repaired networks");
      case HistoryRemoved _ -> Optional.of("removing history");
      default -> Optional.empty();
    };
  }

  /** Whether only what Skep 0.1.0 can read may be written. */
  public static boolean keepsFirstFormat(SwarmView view) {
    return view.cluster() != null
        && view.format() == Release.FIRST.format()
        && view.horizon().index() == 0
        && view.shared().subscriptions().isEmpty()
        && view.shared().networks().values().stream()
            .allMatch(network -> network.value().containers().isEmpty());
  }

  /** Describes what does not happen until the upgrade is finished, although nobody is refused. */
  public static List<String> suspended(SwarmView view) {
    List<String> all = new ArrayList<>();
    if (view.cluster() != null && view.format() < AccessEvent.FORMAT) {
      all.add(
          "Until you run 'skep upgrade finish', docker exec, attach, cp and kill work only for this"
              + " host's tasks, and are not recorded as such: 'skep log' has a refused record for"
              + " them.");
    }
    if (view.policy().ca() != null && view.format() < AccessEvent.OfApproval.ENDS_FORMAT) {
      all.add(
          "Until you run 'skep upgrade finish', an approval holds for its whole hour: it is not used"
              + " up, and cannot be withdrawn.");
    }
    if (keepsFirstFormat(view)) {
      all.add("Until you run 'skep upgrade finish', the retention removes no history.");
    }
    return all;
  }
}
