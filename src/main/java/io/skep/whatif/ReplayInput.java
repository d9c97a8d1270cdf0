package io.skep.whatif;

import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A recorded event that a what-if replay (a simulated rerun of the log) takes as given, because it
 * came from outside the swarm's own logic: from a user or a node ({@code automationKind} is null),
 * or from automation, such as cron or the autoscaler.
 */
record ReplayInput(LoggedEvent event, Automatic.@Nullable Kind automationKind) {
  /** Identifies automatic updates in old logs, which lack {@link ServiceUpdated#automatic}. */
  private static final Map<Principal, Automatic.Kind> KIND_BY_PRINCIPAL =
      Map.of(
          Principal.system("cron"), Automatic.Kind.RUN,
          Principal.system("autoscaler"), Automatic.Kind.SCALING,
          Principal.system("image-tracker"), Automatic.Kind.IMAGE);

  /** Returns the input for a recorded event; empty if the replay produces such events itself. */
  static Optional<ReplayInput> of(SwarmView before, LoggedEvent event) {
    if (event.recorded().event() instanceof ServiceUpdated updated) {
      return Optional.of(new ReplayInput(event, automation(before, event, updated)));
    }
    boolean isExternal =
        switch (event.kind()) {
          // MOVE: local volumes move between nodes. DATA: findings and decisions about them.
          case SWARM, NODE, SECRET, CONFIG, NETWORK, MOVE, DATA -> true;
          // Skip attach and detach events, because the replay attaches volumes for its own tasks.
          case VOLUME ->
              event.recorded().event() instanceof VolumeEvent.VolumeCreated
                  || event.recorded().event() instanceof VolumeEvent.VolumeProvisioned
                  || event.recorded().event() instanceof VolumeEvent.VolumeUpdated
                  || event.recorded().event() instanceof VolumeEvent.VolumeDeleting
                  || event.recorded().event() instanceof VolumeEvent.VolumeForgotten
                  || event.recorded().event() instanceof VolumeEvent.VolumeRemoved;
          // Skip the swarm's own writes to services, except those that "skep deploy" has caused.
          case SERVICE ->
              !(event.recorded().event() instanceof ServiceEvent.UpdateStatusChanged)
                  && (!event.recorded().meta().principal().kind().equals("system")
                      || DeploymentCause.of(event.recorded().meta().cause()).isPresent());
          case TASK, SUBSCRIPTION, DEPLOYMENT, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
              false;
        };
    return isExternal ? Optional.of(new ReplayInput(event, null)) : Optional.empty();
  }

  private static Automatic.@Nullable Kind automation(
      SwarmView before, LoggedEvent event, ServiceUpdated updated) {
    Automatic automatic = updated.automatic();
    if (automatic != null) {
      return automatic.kind();
    }
    boolean rebalances =
        before
            .service(new ServiceId(event.id()))
            .filter(entry -> onlyRebalances(entry.value().spec(), updated.spec()))
            .isPresent();
    return rebalances
        ? Automatic.Kind.REBALANCE
        : KIND_BY_PRINCIPAL.get(event.recorded().meta().principal());
  }

  /** Whether only the label changed that lists the replicas to move to other nodes. */
  private static boolean onlyRebalances(ServiceSpec before, ServiceSpec after) {
    return !before.equals(after)
        && after
            .label(RebalanceLabel.LABEL)
            .filter(
                slotsToMove -> before.withLabel(RebalanceLabel.LABEL, slotsToMove).equals(after))
            .isPresent();
  }
}
