package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.volume.VolumeInfo;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates the cluster (CSI) volumes of a stack deployment. No service is changed until the drivers
 * have created them; a volume's {@code info()} is null until then. A view is the swarm's state.
 */
public record VolumeSteps(SwarmView view, StackChanges changes) {
  /** How long a driver's error is tolerated, because the next attempt may succeed. */
  private static final Duration DRIVER_ERROR_TIMEOUT = Duration.ofSeconds(15);

  /** Matches errors that only mean that the driver is still working. */
  private static final Pattern IN_PROGRESS_ERROR =
      Pattern.compile(" in time$|\\((ABORTED|DEADLINE_EXCEEDED)\\)");

  public List<DeploymentAction> createActions() {
    return changes.volumes().stream()
        .filter(each -> view.shared().volumes().get(each.id()).isEmpty())
        .<DeploymentAction>map(DeploymentAction.ToVolume::new)
        .toList();
  }

  /** Returns the names of the volumes not yet deleted. They stay, however the deployment ends. */
  public List<String> existingNames() {
    return storedVolumes()
        .map(Versioned::value)
        .filter(Volume::occupiesName)
        .map(Volume::name)
        .toList();
  }

  private Stream<Versioned<Volume>> storedVolumes() {
    return changes.volumes().stream()
        .flatMap(each -> Stream.ofNullable(view.shared().volumes().all().get(each.id())));
  }

  /** Returns the readiness of each volume that its driver has not created yet. */
  List<Readiness> pending(Deployment deployment, Instant now) {
    return storedVolumes()
        .filter(each -> each.value().info() == null)
        .map(each -> readiness(each, deployment, now))
        .toList();
  }

  private static Readiness readiness(Versioned<Volume> entry, Deployment deployment, Instant now) {
    Volume volume = entry.value();
    Instant start = deployment.origin().time(); // when it was requested
    Instant deadline = start.plusSeconds(deployment.spec().timeoutSeconds());
    if (volume
        .faultOn(null) // no node: an error of the volume itself
        .filter(fault -> !IN_PROGRESS_ERROR.matcher(fault.newestError()).find())
        .isPresent()) {
      Instant since = Collections.max(List.of(start, volume.updatedAt()));
      deadline = Collections.min(List.of(deadline, since.plus(DRIVER_ERROR_TIMEOUT)));
    }
    String why = volume.whyUnavailable().orElse("");
    if (now.isBefore(deadline)) {
      return new Readiness(
          Readiness.State.STARTING,
          "volume " + volume.name() + ", which " + why,
          entry.index(),
          deadline);
    }
    String timeoutMessage =
        "is still not created after " + deployment.spec().timeoutSeconds() + " s";
    return new Readiness(
        Readiness.State.FAILED,
        "volume " + volume.name() + " " + (volume.faultOn(null).isEmpty() ? timeoutMessage : why),
        entry.index(),
        null);
  }

  /** Returns the view as if the drivers had created each volume in its requisite topology. */
  public SwarmView assumeCreated(Meta meta) {
    DryRunSwarm swarm = new DryRunSwarm(view, (before, after, event) -> {});
    for (StackChanges.NewVolume each : changes.volumes()) {
      if (view.shared().volumes().get(each.id()).filter(it -> it.info() == null).isPresent()) {
        var topology = each.spec().clusterVolumeSpec().accessibilityRequirements();
        VolumeInfo info =
            new VolumeInfo(
                0,
                Map.of(),
                each.object().id(),
                topology == null ? List.of() : topology.requisite());
        swarm.append(
            // true: the driver is assumed to support detaching.
            each.object().persistenceId(), new VolumeEvent.VolumeProvisioned(info, true), meta);
      }
    }
    return swarm.view();
  }

  /** Whether the object is a secret that a volume's driver uses, and so must not be removed. */
  public static boolean isDriverSecret(SwarmView view, StackChanges.SharedObject object) {
    return object.kind() == EntityKind.SECRET
        && view.shared().volumes().all().values().stream()
            .flatMap(each -> each.value().spec().clusterVolumeSpec().secrets().stream())
            .anyMatch(each -> each.secret().equals(object.id()));
  }
}
