package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses the slots (replica numbers) that a replicated service keeps or fills when it is scaled.
 * Slots that own data come first, whether they run or not. The data is in a local volume (whose
 * node is its "home"), or in a cluster volume that the slot (its "keeper") picked from a volume
 * group. "Wanted" tasks should run. Canaries are an update's trial tasks.
 *
 * @param dataLastUsed for each slot with data, the log index at which the data was last used
 */
record SlotChoice(Map<Long, Long> dataLastUsed, Service service) {

  static SlotChoice of(SwarmView view, Service service) {
    Map<Long, Long> slots = new HashMap<>();
    slotsWithGroupVolumes(view, service).forEach(slot -> slots.put(slot, 0L));
    Map<Long, SlotData> dataBySlot = view.shared().homes().of(service.name());
    if (!dataBySlot.isEmpty()
        && !(DataPolicy.of(service.spec()) instanceof DataPolicy.MoveFreely)) {
      List<String> sources = LocalVolumes.allDataSources(ServiceContext.template(service));
      dataBySlot.forEach(
          (slot, data) -> {
            if (slot > 0 && !data.homesOf(sources).isEmpty()) {
              slots.put(slot, data.used());
            }
          });
    }
    return new SlotChoice(slots, service);
  }

  private static Stream<Long> slotsWithGroupVolumes(SwarmView view, Service service) {
    Volumes volumes = view.shared().volumes();
    return ClusterMount.of(service.spec().taskTemplate()).stream()
        .filter(mount -> mount.group().isPresent())
        .flatMap(mount -> volumes.selectedBy(mount).stream())
        .flatMap(id -> volumes.get(id).orElseThrow().keepers().stream())
        .filter(keeper -> keeper.service().equals(service.name()))
        .flatMap(keeper -> keeper.slotNumber().stream());
  }

  /**
   * Selects the slots to keep when scaling down. Prefers, in this order: slots with data (lowest
   * first), with promoted canaries, with running tasks, those that keep the nodes evenly loaded,
   * and lower numbers.
   */
  List<SlotTasks> selectToKeep(List<SlotTasks> occupied, long desiredSlots) {
    if (occupied.size() <= desiredSlots) {
      return occupied;
    }
    List<SlotTasks> order = new ArrayList<>(occupied);
    order.sort(
        Comparator.comparing((SlotTasks slot) -> !slot.isRunning())
            .thenComparingLong(SlotChoice::number));
    // Rank each slot among those on its node, so that the most loaded nodes lose slots first.
    Map<Long, Integer> rankOnNode = new HashMap<>();
    Map<NodeId, Integer> countOnNode = new HashMap<>();
    for (SlotTasks slot : order) {
      List<SlotTask> tasks = slot.wantedTasks();
      NodeId node = tasks.size() == 1 ? tasks.getFirst().task().nodeId() : null;
      rankOnNode.put(
          number(slot),
          node == null ? Integer.MAX_VALUE : countOnNode.merge(node, 1, Integer::sum));
    }
    order.sort(
        Comparator.comparingLong(
                (SlotTasks slot) ->
                    dataLastUsed.containsKey(number(slot)) ? number(slot) : Long.MAX_VALUE)
            .thenComparing(slot -> !hasPromotedCanary(slot))
            .thenComparing(slot -> !slot.isRunning())
            .thenComparingInt(slot -> rankOnNode.getOrDefault(number(slot), 0)));
    List<SlotTasks> kept = new ArrayList<>(order.subList(0, (int) desiredSlots));
    kept.sort(Comparator.comparingLong(SlotChoice::number));
    return kept;
  }

  /** An update may scale down while its promoted canaries serve, so their slots are kept. */
  private boolean hasPromotedCanary(SlotTasks slot) {
    return !service.hasNoOpenUpdate()
        && slot.wantedTasks().stream().anyMatch(task -> CanaryOutcome.isPromoted(service, task));
  }

  /** Selects free slots to fill: by most recently used data, then stopped ones, then by number. */
  SortedSet<Long> selectToFill(Set<Long> taken, List<Long> stopped, long desiredSlots) {
    SortedSet<Long> added = new TreeSet<>();
    dataLastUsed.entrySet().stream()
        .filter(slot -> !taken.contains(slot.getKey()))
        .sorted(
            Comparator.comparingLong((Map.Entry<Long, Long> slot) -> -slot.getValue())
                .thenComparing(Map.Entry::getKey))
        .limit(desiredSlots - taken.size())
        .forEach(slot -> added.add(slot.getKey()));
    for (long number : stopped) {
      if (taken.size() + added.size() < desiredSlots) {
        added.add(number);
      }
    }
    for (long number = 1; taken.size() + added.size() < desiredSlots; number++) {
      if (!taken.contains(number)) {
        added.add(number);
      }
    }
    return added;
  }

  private static long number(SlotTasks slot) {
    return slot.slot().number();
  }
}
