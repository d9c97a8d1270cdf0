package io.skep.agent.container;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.Immutable;
import io.skep.model.OneOffNames;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.model.stack.StackSpec;
import io.skep.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a task's anonymous volumes stable names, so that the next task in the same slot (replica of
 * the service) gets the same data. See {@link AnonymousVolumes}. Blocks.
 */
record SlotVolumes(Engine engine) {
  /** Whether anonymous volumes outlive the task. A {@code skep run} task gets empty ones. */
  static boolean keepsAnonymousVolumes(AssignedTask task) {
    return !OneOffNames.isOneOff(task.serviceId())
        && AnonymousVolumes.areRetained(task.serviceLabels());
  }

  /** Returns the mounts plus the image's VOLUME paths, with a name for each anonymous volume. */
  @Nullable List<Mount> withVolumeNames(AssignedTask task, @Nullable List<Mount> specMounts) {
    if (!keepsAnonymousVolumes(task)) {
      return specMounts;
    }
    List<Mount> mounts = new ArrayList<>(Objects.requireNonNullElse(specMounts, List.of()));
    List<String> volumesFrom = new SharedContainers(engine).volumesFrom(task);
    for (String target : engine.imageVolumes(new TaskImage(engine, task).image(), volumesFrom)) {
      if (target.startsWith("/")
          && mounts.stream()
              .noneMatch(
                  mount ->
                      AnonymousVolumes.normalizeTarget(target)
                          .equals(AnonymousVolumes.normalizeTarget(mount.target())))) {
        mounts.add(new Mount("volume", null, target, false, null, null, null, null, null, null));
      }
    }
    mounts.replaceAll(
        mount -> mount.mountsAnonymousVolume() ? withVolumeNames(task, mount) : mount);
    return mounts;
  }

  private Mount withVolumeNames(AssignedTask task, Mount mount) {
    String target = AnonymousVolumes.normalizeTarget(mount.target());
    // Adopted volumes are those of earlier containers, which a service label assigns to the slot.
    List<String> adopted =
        AnonymousVolumes.listedInLabel(task.serviceLabels()).stream()
            .filter(each -> each.slot() == task.slot() && each.target().equals(target))
            .map(AnonymousVolumes.Adopted::volume)
            .toList();
    String defaultName =
        AnonymousVolumes.volumeName(task.serviceName(), task.serviceLabels(), task.slot(), target);
    String name =
        adopted.isEmpty()
            ? defaultName
            : adopted.stream()
                .filter(
                    volume ->
                        isRecorded(task, volume)
                            || engine
                                .inventory(InventoryQuery.ofVolumes(adopted), task.nodeId())
                                .has(volume))
                .findFirst()
                .orElse(defaultName);
    VolumeOptions options = mount.volumeOptions();
    Map<String, String> labels =
        new TreeMap<>(Immutable.sortedOrEmpty(options == null ? null : options.labels()));
    String stack = task.serviceLabels().get(StackSpec.NAMESPACE);
    if (stack != null) {
      labels.put(StackSpec.NAMESPACE, stack);
    }
    return new Mount(
            "volume",
            name,
            target,
            mount.readOnly(),
            mount.consistency(),
            null,
            options,
            null,
            null,
            null)
        .withVolumeLabels(labels);
  }

  /**
   * Whether the leader has a record of the volume. A recorded volume is chosen even if it is
   * missing, so that {@code VolumeGate} detects the loss before the container starts.
   */
  private static boolean isRecorded(AssignedTask task, String volume) {
    return Stream.ofNullable(task.dependencies().localVolumes())
        .flatMap(List::stream)
        .anyMatch(it -> it.name().equals(volume));
  }

  /** Returns the names of the kept anonymous volumes that the task's container writes to. */
  List<String> volumeNames(AssignedTask task) {
    return !keepsAnonymousVolumes(task)
        ? List.of()
        : engine.list(Map.of(TaskLabels.TASK_ID, task.id().value())).stream()
            .flatMap(container -> container.writableVolumes().stream())
            .filter(volume -> AnonymousVolumes.isAnonymousVolume(volume, task.serviceName()))
            .sorted()
            .toList();
  }
}
