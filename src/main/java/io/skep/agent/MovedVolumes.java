package io.skep.agent;

import io.skep.agent.move.MovedAway;
import io.skep.model.OneOff;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Holds back a task whose data have left this host, unless the managers know that. */
final class MovedVolumes {
  private MovedVolumes() {}

  /** Returns what the task must wait for before its container is made; empty if nothing. Blocks. */
  static Optional<String> obstacle(MovedAway moved, AssignedTask task) {
    List<String> sources = new ArrayList<>(LocalVolumes.of(task.spec()));
    if (SlotVolumes.areKept(task)) {
      sources.add(AnonymousVolumes.SOURCE);
    }
    try {
      return sources.isEmpty()
          ? Optional.empty()
          : moved.obstacle(
              volumes(task, sources),
              volumes(task, sources.stream().filter(task.met().homes()::contains).toList()));
    } catch (TemplateException e) {
      return Optional.empty(); // The task is rejected when its container is created.
    }
  }

  private static Predicate<String> volumes(AssignedTask task, List<String> sources) {
    List<String> named = sources.stream().map(it -> TaskTemplates.text(task, it)).toList();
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
