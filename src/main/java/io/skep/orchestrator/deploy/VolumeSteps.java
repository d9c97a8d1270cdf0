package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.volume.VolumeInfo;
import io.skep.orchestrator.DeploymentOrder;
import io.skep.orchestrator.TrialSwarm;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates a deployment's cluster volumes. No service changes until the drivers have done so. */
public record VolumeSteps(SwarmView view, StackChanges changes) {
  /** How long a driver's error is tolerated, because the next attempt may succeed. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  /** Matches errors that only mean that the driver is still working. */
  private static final Pattern SLOW =
      Pattern.compile(" in time$|\\((ABORTED|DEADLINE_EXCEEDED)\\)");

  /** Returns the commands that create the volumes which the swarm does not have yet. */
  public List<DeploymentOrder> orders() {
    return changes.volumes().stream()
        .filter(each -> view.shared().volumes().get(each.id()).isEmpty())
        .<DeploymentOrder>map(DeploymentOrder.ToVolume::new)
        .toList();
  }

  /** Returns the names of the volumes that exist. They stay, however the deployment ends. */
  public List<String> existing() {
    return recorded().map(Versioned::value).filter(Volume::listed).map(Volume::name).toList();
  }

  private Stream<Versioned<Volume>> recorded() {
    return changes.volumes().stream()
        .flatMap(each -> Stream.ofNullable(view.shared().volumes().all().get(each.id())));
  }

  /** Returns the readiness of each volume that its driver has not created yet. */
  List<Readiness> awaited(Deployment deployment, Instant now) {
    return recorded()
        .filter(each -> each.value().info() == null)
        .map(each -> readiness(each, deployment, now))
        .toList();
  }

  private static Readiness readiness(Versioned<Volume> entry, Deployment deployment, Instant now) {
    Volume volume = entry.value();
    Instant start = deployment.origin().time();
    Instant end = start.plusSeconds(deployment.spec().timeoutSeconds());
    if (volume.faultOn(null).filter(fault -> !SLOW.matcher(fault.error()).find()).isPresent()) {
      Instant since = Collections.max(List.of(start, volume.updatedAt()));
      end = Collections.min(List.of(end, since.plus(PATIENCE)));
    }
    String why = volume.whyUnavailable().orElse("");
    if (now.isBefore(end)) {
      return new Readiness(
          Readiness.State.STARTING,
          "volume " + volume.name() + ", which " + why,
          entry.index(),
          end);
    }
    String late = "is still not created after " + deployment.spec().timeoutSeconds() + " s";
    return new Readiness(
        Readiness.State.FAILED,
        "volume " + volume.name() + " " + (volume.faultOn(null).isEmpty() ? late : why),
        entry.index(),
        null);
  }

  /** Returns the view as if the drivers had created each volume in its requisite topology. */
  public SwarmView assumeCreated(Meta meta) {
    TrialSwarm swarm = new TrialSwarm(view, (before, after, event) -> {});
    for (StackChanges.NewVolume each : changes.volumes()) {
      if (view.shared().volumes().get(each.id()).filter(it -> it.info() == null).isPresent()) {
        var places = each.spec().clusterVolumeSpec().accessibilityRequirements();
        VolumeInfo info =
            new VolumeInfo(
                0, Map.of(), each.object().id(), places == null ? List.of() : places.requisite());
        swarm.append(
            each.object().persistenceId(), new VolumeEvent.VolumeProvisioned(info, true), meta);
      }
    }
    return swarm.view();
  }

  /** Whether the object is a secret that a volume's driver uses, and so must not be removed. */
  public static boolean needs(SwarmView view, StackChanges.SharedObject object) {
    return object.kind() == EntityKind.SECRET
        && view.shared().volumes().all().values().stream()
            .flatMap(each -> each.value().spec().clusterVolumeSpec().secrets().stream())
            .anyMatch(each -> each.secret().equals(object.id()));
  }
}
