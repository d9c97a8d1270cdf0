package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.spec.LocalVolumes;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns of data that a service would no longer use. */
final class LeftVolumes {
  private LeftVolumes() {}

  static List<String> warnings(SwarmView view, ServiceStep step) {
    String nodes =
        view.tasksOf(step.id()).stream()
            .map(task -> view.task(task).orElseThrow().value())
            .filter(task -> task.runningAt() != null)
            .flatMap(task -> Stream.ofNullable(task.nodeId()))
            .flatMap(node -> view.node(node).stream())
            .flatMap(node -> Stream.ofNullable(node.value().description()))
            .flatMap(description -> Stream.ofNullable(description.hostname()))
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return volumes(step.from()).stream()
        .filter(volume -> !volumes(step.to()).contains(volume))
        .map(
            volume ->
                "%s leaves the volume %s behind%s; it is not deleted"
                    .formatted(step.name(), volume, nodes.isEmpty() ? "" : " on " + nodes))
        .toList();
  }

  private static List<String> volumes(ServiceStep.@Nullable Version version) {
    return version == null ? List.of() : LocalVolumes.of(DeclaredSpec.task(version.spec()));
  }
}
