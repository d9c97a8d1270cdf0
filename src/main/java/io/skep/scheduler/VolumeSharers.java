package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.state.Deployments;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the services that must run on a task's node because they share a single-node volume. */
public final class VolumeSharers {
  private VolumeSharers() {}

  /** Returns the sharing services' constraints, using the new specs of deployments in progress. */
  static List<ConstraintFilter> constraints(SwarmView view, Task task) {
    Volumes volumes = view.shared().volumes();
    Set<String> shared =
        ClusterMount.of(task.spec()).stream()
            .flatMap(mount -> volumes.named(mount.source()).flatMap(volumes::get).stream())
            .filter(
                // Whether two tasks may share it if neither writes.
                volume ->
                    volume.mode().attachesToOneNode() && volume.mode().allowsSharing(false, false))
            .map(Volume::name)
            .collect(Collectors.toSet());
    if (shared.isEmpty()) {
      return List.of();
    }
    Map<ServiceId, ServiceSpec> specs = new HashMap<>();
    view.services().forEach((id, service) -> specs.put(id, service.value().spec()));
    Deployments deployments = view.shared().deployments();
    deployments.underWay().keySet().stream()
        .flatMap(id -> deployments.get(id).stream())
        .filter(deployment -> !deployment.hasFailed())
        .flatMap(deployment -> deployment.changes().services().stream())
        .forEach(
            step ->
                Optional.ofNullable(step.to()).ifPresent(to -> specs.put(step.id(), to.spec())));
    specs.remove(task.serviceId());
    return specs.values().stream()
        .flatMap(spec -> Stream.ofNullable(spec.taskTemplate()))
        .filter(spec -> ClusterMount.of(spec).stream().anyMatch(it -> shared.contains(it.source())))
        .map(spec -> ConstraintFilter.of(spec.placement()))
        .filter(Filter::isRelevant)
        .toList();
  }

  /** Warns if a spec's constraints exclude the node on which other services use its volume. */
  public static List<String> warnings(SwarmView view, ServiceSpec spec) {
    String outcome =
        spec.runsToCompletion()
            ? "the job waits until they have left"
            : "their tasks stop and follow if they can";
    List<String> warnings = new ArrayList<>();
    for (ClusterMount mount : ClusterMount.of(spec.taskTemplate())) {
      view.shared()
          .volumes()
          .named(mount.source())
          .flatMap(id -> excludedHost(view, spec, id))
          .ifPresent(
              host ->
                  warnings.add(
                      "mount %s: other services use volume %s on %s, which the constraints rule out; %s"
                          .formatted(mount.target(), mount.source(), host, outcome)));
    }
    return warnings;
  }

  /** Returns the host where other services' live tasks use the volume, if the spec excludes it. */
  private static Optional<String> excludedHost(SwarmView view, ServiceSpec spec, VolumeId id) {
    Volumes volumes = view.shared().volumes();
    Volume volume = volumes.get(id).orElseThrow();
    TaskSpec template = spec.taskTemplate();
    if (template == null
        || !volume.mode().attachesToOneNode()
        || !volume.mode().allowsSharing(false, false)) {
      return Optional.empty();
    }
    return volumes.usersOf(id).stream()
        .map(task -> view.task(task).orElseThrow().value())
        .filter(task -> task.isRunnable() && !task.serviceName().equals(spec.name()))
        .flatMap(task -> volume.attachmentOn(Objects.requireNonNull(task.nodeId())).stream())
        .filter(attachment -> !VolumeYielding.meetsConstraints(view, template, attachment.node()))
        .map(attachment -> attachment.host().hostname())
        .findFirst();
  }
}
