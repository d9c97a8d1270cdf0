package io.skep.agent.engine;

import io.skep.model.Immutable;
import io.skep.model.OneOffNames;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.protocol.AssignedTask;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds Docker Compose's labels to the containers and volumes of a Compose file, because proxies and
 * backup tools find them by those labels. The labels {@code oneoff} and {@code config-hash} are
 * omitted, so that Compose itself does not treat tasks as its own containers.
 */
public final class ProjectLabels {
  private ProjectLabels() {}

  /** Returns the labels for a task's container; none unless it comes from a Compose file. */
  static Map<String, String> ofContainer(AssignedTask task) {
    String project = project(task).orElse(null);
    // The key is the service's name in the Compose file. One-off tasks are those of skep run.
    String key =
        ComposeService.keyInFile(task.serviceName(), task.serviceLabels(), task.spec())
            .orElse(null);
    if (project == null || key == null || OneOffNames.isOneOff(task.serviceId())) {
      return Map.of();
    }
    return Map.of(
        ComposeLabels.PROJECT,
        project,
        ComposeLabels.SERVICE,
        key,
        ComposeLabels.CONTAINER_NUMBER,
        Long.toString(Math.max(1, task.slot())),
        TaskLabels.COMPOSE_NAME,
        ComposeService.containerName(
                task.serviceName(), task.serviceLabels(), task.spec(), task.slot())
            .orElse(""));
  }

  /** Returns the mount with the labels that its volume gets if the task's container creates it. */
  public static Mount withVolumeLabels(Mount mount, AssignedTask task) {
    VolumeOptions options = mount.volumeOptions();
    String project = project(task).orElse(null);
    String name = mount.source();
    // The options of an external volume have no labels.
    if (project == null || name == null || options == null || options.labels() == null) {
      return mount;
    }
    Map<String, String> labels = new TreeMap<>(Immutable.sortedOrEmpty(options.labels()));
    labels.putIfAbsent(ComposeLabels.PROJECT, project);
    labels.putIfAbsent(
        ComposeLabels.VOLUME,
        name.startsWith(project + "_") ? name.substring(project.length() + 1) : name);
    return mount.withVolumeLabels(labels);
  }

  private static Optional<String> project(AssignedTask task) {
    return Optional.ofNullable(task.serviceLabels().get(ServiceSpec.STACK_LABEL))
        .filter(_ -> "compose".equals(task.serviceLabels().get(ComposeService.FORMAT_LABEL)));
  }
}
