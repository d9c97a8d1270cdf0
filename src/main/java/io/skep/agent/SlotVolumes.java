package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.Immutable;
import io.skep.model.OneOff;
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
  /** Whether the task's anonymous volumes are kept. A {@code skep run} task gets empty ones. */
  static boolean areKept(AssignedTask task) {
    return !OneOff.is(task.serviceId()) && AnonymousVolumes.areKept(task.serviceLabels());
  }

  /** Returns the mounts plus the image's volumes, with a name for each anonymous volume. */
  @Nullable List<Mount> named(AssignedTask task, @Nullable List<Mount> given) {
    if (!areKept(task)) {
      return given;
    }
    List<Mount> mounts = new ArrayList<>(Objects.requireNonNullElse(given, List.of()));
    List<String> volumesFrom = new SharedContainers(engine).volumesFrom(task);
    for (String target : engine.imageVolumes(new KeptImage(engine, task).image(), volumesFrom)) {
      if (target.startsWith("/")
          && mounts.stream()
              .noneMatch(
                  mount ->
                      AnonymousVolumes.clean(target)
                          .equals(AnonymousVolumes.clean(mount.target())))) {
        mounts.add(new Mount("volume", null, target, false, null, null, null, null, null, null));
      }
    }
    mounts.replaceAll(mount -> mount.lacksName() ? named(task, mount) : mount);
    return mounts;
  }

  private Mount named(AssignedTask task, Mount mount) {
    String target = AnonymousVolumes.clean(mount.target());
    // Adopted volumes are those of earlier containers, which a service label assigns to the slot.
    List<String> adopted =
        AnonymousVolumes.adopted(task.serviceLabels()).stream()
            .filter(each -> each.slot() == task.slot() && each.target().equals(target))
            .map(AnonymousVolumes.Adopted::volume)
            .toList();
    String own =
        AnonymousVolumes.name(task.serviceName(), task.serviceLabels(), task.slot(), target);
    String name =
        adopted.isEmpty()
            ? own
            : adopted.stream()
                .filter(
                    volume ->
                        isRecorded(task, volume)
                            || engine
                                .inventory(InventoryQuery.ofVolumes(adopted), task.nodeId())
                                .has(volume))
                .findFirst()
                .orElse(own);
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
   * missing, so that the check before the start detects the loss.
   */
  private static boolean isRecorded(AssignedTask task, String volume) {
    return Stream.ofNullable(task.met().localVolumes())
        .flatMap(List::stream)
        .anyMatch(it -> it.name().equals(volume));
  }

  /** Returns the names of the kept anonymous volumes that the task's container writes to. */
  List<String> of(AssignedTask task) {
    return !areKept(task)
        ? List.of()
        : engine.list(Map.of(TaskLabels.TASK_ID, task.id().value())).stream()
            .flatMap(container -> container.writableVolumes().stream())
            .filter(volume -> AnonymousVolumes.isOne(volume, task.serviceName()))
            .sorted()
            .toList();
  }
}
