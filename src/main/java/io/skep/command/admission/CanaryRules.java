package io.skep.command.admission;

import io.skep.entity.service.CanaryStep;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceRejection;
import io.skep.entity.volume.Volume;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NetworkId;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.volume.ClusterMount;
import io.skep.state.CanaryProgress;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.Volumes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that canaries (an update's first few tasks) can run beside the tasks of the old, "stable"
 * spec, and are healthy when they are promoted, which lets the update replace the other tasks.
 */
public final class CanaryRules {
  private CanaryRules() {}

  static Optional<Rejection> check(
      SwarmView view, ServiceId id, ServiceCommand command, ServiceSpec next) {
    Service current = view.service(id).map(Versioned::value).orElse(null);
    boolean setsUserSpec = command instanceof CreateService || command instanceof UpdateService;
    if (!setsUserSpec || CanaryPolicy.of(next).isEmpty()) {
      return Optional.empty();
    }
    if (view.cluster() != null && !view.supports(Feature.CANARIES)) {
      return current != null && CanaryPolicy.of(current.spec()).isPresent()
          ? Optional.empty()
          : Optional.of(SpecFault.malformed(Feature.CANARIES.unsupportedRejection().message()));
    }
    CanaryStep step = current == null ? null : CanaryStep.of(current, next);
    if (current == null) {
      return checkVolumeSharing(view, next, next);
    }
    if (step == null || step == CanaryStep.END) { // the update starts no canaries
      return Optional.empty();
    }
    return findRemovedEndpoint(view, current.withoutCanaries().spec(), next)
        .<Rejection>map(
            removed ->
                SpecFault.malformed(
                    ("canaries cannot try a change of %s, as the old tasks would lose it at once"
                            + " (expected: %s=0 for this update)")
                        .formatted(removed, CanaryPolicy.LABEL)))
        .or(() -> checkVolumeSharing(view, current.withoutCanaries().spec(), next));
  }

  /**
   * Refuses a cluster volume that a canary cannot share with an old task. A volume group does not
   * help, because a canary has the old task's slot and so gets the same volume.
   */
  private static Optional<Rejection> checkVolumeSharing(
      SwarmView view, ServiceSpec stable, ServiceSpec next) {
    Volumes volumes = view.shared().volumes();
    for (ClusterMount mount : ClusterMount.of(next.taskTemplate())) {
      for (VolumeId id : volumes.selectedBy(mount)) {
        Volume volume = volumes.get(id).orElseThrow();
        if (ClusterMount.of(stable.taskTemplate()).stream()
            .anyMatch(
                old ->
                    old.selects(volume.spec())
                        && !volume.mode().allowsSharing(mount.writes(), old.writes()))) {
          return Optional.of(
              SpecFault.malformed(
                  ("a canary cannot use volume %s beside the old task, as it has sharing %s"
                          + " (expected: %s=0)")
                      .formatted(volume.name(), volume.mode().sharing(), CanaryPolicy.LABEL)));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns a routing mesh port or a network that the next spec removes. The old tasks would lose
   * it immediately, because the mesh and virtual IPs follow the service's spec, not the tasks'.
   */
  private static Optional<String> findRemovedEndpoint(
      SwarmView view, ServiceSpec stable, ServiceSpec next) {
    Set<PortConfig> ports = Set.copyOf(Endpoints.ports(next));
    List<NetworkId> networks = networks(view, next);
    return Stream.concat(
            Endpoints.ports(stable).stream()
                .filter(port -> Endpoints.isIngress(port) && !ports.contains(port))
                .map(port -> "port " + port.publishedPort() + ":" + port.targetPort()),
            networks(view, stable).stream()
                .filter(id -> !networks.contains(id))
                .map(
                    id ->
                        "network "
                            + view.shared()
                                .nameOf(EntityKind.NETWORK, id.value())
                                .orElse(id.value())))
        .findFirst();
  }

  private static List<NetworkId> networks(SwarmView view, ServiceSpec spec) {
    return Endpoints.networks(spec).stream()
        .flatMap(each -> Stream.ofNullable(Endpoints.findNetworkId(each.target(), view.shared())))
        .toList();
  }

  /** Refuses a promotion that would replace old tasks with canaries that are not ready. */
  public static Optional<Rejection> checkPromotion(SwarmView view, ServiceId id) {
    return CanaryProgress.of(view, id)
        .filter(progress -> !progress.isReady())
        .map(
            progress ->
                new ServiceRejection.NotPromotable(
                    view.service(id).orElseThrow().value().name(), progress.describe()));
  }
}
