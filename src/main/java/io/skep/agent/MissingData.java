package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.move.MovedAway;
import io.skep.agent.move.VolumeContents;
import io.skep.model.OneOff;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskStatus;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds back a task whose data are not on this host, although the managers believe so. */
final class MissingData {
  private MissingData() {}

  /** Returns what the task must wait for before its container is made; empty if nothing. Blocks. */
  static Optional<String> obstacle(Engine engine, @Nullable MovedAway moved, AssignedTask task) {
    List<String> sources = new ArrayList<>(LocalVolumes.of(task.spec()));
    if (SlotVolumes.areKept(task)) {
      sources.add(AnonymousVolumes.SOURCE);
    }
    if (sources.isEmpty() || moved == null) {
      return Optional.empty();
    }
    try {
      return moved
          .obstacle(volumes(task, sources), volumes(task, among(sources, task.met().homes())))
          .or(() -> ofReplacedHost(engine, task, among(sources, task.met().required())));
    } catch (TemplateException e) {
      return Optional.empty(); // The task is rejected when its container is created.
    }
  }

  /**
   * One volume with data shows that the disk is the same; the others may always have been empty.
   */
  private static Optional<String> ofReplacedHost(
      Engine engine, AssignedTask task, List<String> required) {
    if (required.isEmpty()) {
      return Optional.empty();
    }
    List<String> named = named(task, required);
    try {
      return VolumeContents.mayHaveData(engine, named, volumes(task, required))
          ? Optional.empty()
          : Optional.of(
              TaskStatus.AWAITS_DATA
                  + "this host has the name and address of the node that had them, but "
                  + (named.isEmpty()
                      ? "its anonymous volumes are"
                      : "volume " + named.getFirst() + " is")
                  + " missing or empty; see the label "
                  + DataPolicy.LABEL);
    } catch (IOException e) {
      return Optional.of(TaskStatus.AWAITS_DATA + "cannot read the volumes: " + e.getMessage());
    }
  }

  private static List<String> among(List<String> sources, List<String> wanted) {
    return sources.stream().filter(wanted::contains).toList();
  }

  private static List<String> named(AssignedTask task, List<String> sources) {
    return sources.stream()
        .filter(source -> !source.equals(AnonymousVolumes.SOURCE))
        .map(source -> TaskTemplates.text(task, source))
        .toList();
  }

  private static Predicate<String> volumes(AssignedTask task, List<String> sources) {
    List<String> named = named(task, sources);
    return volume ->
        named.contains(volume)
            || (sources.contains(AnonymousVolumes.SOURCE) && isKept(task, volume));
  }

  private static boolean isKept(AssignedTask task, String volume) {
    String service = OneOff.ownerName(task.serviceName());
    return (AnonymousVolumes.isOne(volume, service)
            && volume.startsWith(service + "." + task.slot() + "."))
        || AnonymousVolumes.adopted(task.serviceLabels()).stream()
            .anyMatch(each -> each.slot() == task.slot() && each.volume().equals(volume));
  }
}
