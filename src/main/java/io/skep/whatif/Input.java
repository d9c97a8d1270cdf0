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
 * An event that a replay takes from the record, because its causes are not in the log.
 *
 * @param automation what automation did with it; null for the events of users and nodes
 */
record Input(LoggedEvent event, Automatic.@Nullable Kind automation) {
  /** The principals of updates that have no mark, as before format 3. */
  private static final Map<Principal, Automatic.Kind> UNMARKED =
      Map.of(
          Principal.system("cron"), Automatic.Kind.RUN,
          Principal.system("autoscaler"), Automatic.Kind.SCALING,
          Principal.system("image-tracker"), Automatic.Kind.IMAGE);

  /** Returns it for a recorded event; empty if the replay decides on such events itself. */
  static Optional<Input> of(SwarmView before, LoggedEvent event) {
    if (event.recorded().event() instanceof ServiceUpdated updated) {
      return Optional.of(new Input(event, automation(before, event, updated)));
    }
    boolean outside =
        switch (event.kind()) {
          case SWARM, NODE, SECRET, CONFIG, NETWORK, MOVE, DATA -> true;
          // The replay has tasks of its own, so where a volume was attached does not matter.
          case VOLUME ->
              event.recorded().event() instanceof VolumeEvent.VolumeCreated
                  || event.recorded().event() instanceof VolumeEvent.VolumeProvisioned
                  || event.recorded().event() instanceof VolumeEvent.VolumeUpdated
                  || event.recorded().event() instanceof VolumeEvent.VolumeDeleting
                  || event.recorded().event() instanceof VolumeEvent.VolumeForgotten
                  || event.recorded().event() instanceof VolumeEvent.VolumeRemoved;
          case SERVICE ->
              !(event.recorded().event() instanceof ServiceEvent.UpdateStatusChanged)
                  && (!event.recorded().meta().principal().kind().equals("system")
                      || DeploymentCause.of(event.recorded().meta().cause()).isPresent());
          case TASK, SUBSCRIPTION, DEPLOYMENT, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
              false;
        };
    return outside ? Optional.of(new Input(event, null)) : Optional.empty();
  }

  private static Automatic.@Nullable Kind automation(
      SwarmView before, LoggedEvent event, ServiceUpdated updated) {
    Automatic mark = updated.automatic();
    if (mark != null) {
      return mark.kind();
    }
    boolean rebalances =
        before
            .service(new ServiceId(event.id()))
            .filter(entry -> onlyRebalances(entry.value().spec(), updated.spec()))
            .isPresent();
    return rebalances
        ? Automatic.Kind.REBALANCE
        : UNMARKED.get(event.recorded().meta().principal());
  }

  private static boolean onlyRebalances(ServiceSpec before, ServiceSpec after) {
    return !before.equals(after)
        && after
            .label(RebalanceLabel.LABEL)
            .filter(moves -> before.withLabel(RebalanceLabel.LABEL, moves).equals(after))
            .isPresent();
  }
}
