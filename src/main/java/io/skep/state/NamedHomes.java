package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the service label of {@link DataHosts}, which names the hosts that have a service's
 * existing data. Each named host becomes the <i>home</i> of a slot (a replica): the node that its
 * tasks are tied to, unless the slot has already run with its data. A "source" is a volume or host
 * path; {@code PLACEHOLDER} stands for all anonymous volumes, which the spec may adopt by a label.
 */
public final class NamedHomes {
  private NamedHomes() {}

  /** Returns the slots' data, with the homes that this spec names; empty if it lacks the label. */
  static Optional<Map<Long, SlotData>> apply(
      SwarmView view, ServiceSpec spec, Map<Long, SlotData> currentSlots) {
    TaskSpec task = spec.taskTemplate();
    if (task == null
        || spec.label(DataHosts.LABEL).isEmpty()
        || !view.supports(Feature.DATA_HOSTS)) {
      return Optional.empty();
    }
    Map<Long, SlotData> slots = new HashMap<>(currentSlots);
    // Forget the homes that only the label has named, and that no task has used yet (isNamed).
    slots.replaceAll(
        (_, data) ->
            new SlotData(
                data.homes().stream().filter(home -> !home.isNamed()).toList(),
                data.move(),
                data.used()));
    boolean adoptsVolumes = !AnonymousVolumes.listedInLabel(spec.labels()).isEmpty();
    List<String> sources =
        LocalVolumes.allDataSources(task).stream()
            .filter(source -> adoptsVolumes || !source.equals(AnonymousVolumes.PLACEHOLDER))
            .toList();
    DataHosts.of(spec)
        .forEach(
            (slot, host) -> {
              SlotData data = slots.getOrDefault(slot, SlotData.NONE);
              if (data.homesOf(sources).isEmpty()) {
                List<SlotData.Home> homes =
                    Stream.concat(
                            data.homes().stream(),
                            sources.stream()
                                .map(
                                    source ->
                                        home(view, source, hostAfterMoves(currentSlots, host))))
                        .toList();
                slots.put(slot, new SlotData(homes, null, data.used())); // no move; same last use
              }
            });
    slots.values().removeIf(data -> data.homes().isEmpty());
    return Optional.of(slots);
  }

  /**
   * Returns the named host for an unassigned task that mounts no local volume or host path. No home
   * is stored for such a task, so the host applies only while the service has the label.
   */
  public static Optional<SlotData.Home> homeOfVolumelessTask(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .map(service -> service.value().spec())
        .filter(spec -> spec.label(DataHosts.LABEL).isPresent())
        .filter(spec -> !(DataPolicy.of(spec) instanceof DataPolicy.MoveFreely))
        .map(spec -> DataHosts.of(spec).get(task.slot()))
        .filter(_ -> task.nodeId() == null && view.supports(Feature.DATA_HOSTS))
        .filter(
            _ ->
                LocalVolumes.allDataSources(task.spec())
                    .equals(List.of(AnonymousVolumes.PLACEHOLDER)))
        .map(host -> home(view, "", host));
  }

  /** Returns the named host, or the node that its data have moved to, so new slots follow them. */
  private static String hostAfterMoves(Map<Long, SlotData> slots, String host) {
    return slots.values().stream()
        .flatMap(data -> data.homes().stream())
        .filter(home -> home.movedFrom().contains(host))
        .map(home -> home.node().value())
        .min(String::compareTo)
        .orElse(host);
  }

  /** Uses the host name as the node ID if necessary, because the host may not have joined yet. */
  private static SlotData.Home home(SwarmView view, String source, String host) {
    NodeId id = new NodeId(host);
    String hostname =
        view.node(id)
            .map(node -> node.value().description())
            .map(description -> description.hostname())
            .orElse(host);
    return new SlotData.Home(source, source, id, hostname, "", 0); // no address or task yet
  }
}
