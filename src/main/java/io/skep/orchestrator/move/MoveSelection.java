package io.skep.orchestrator.move;

import io.skep.entity.move.MoveSpec;
import io.skep.model.NodeId;
import io.skep.model.spec.DataPolicy;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which local volumes a request moves to other nodes. A slot is one replica of a service,
 * and a {@link DataGroup} the slots that share volumes and so move together. All methods throw
 * {@link MoveRefusedException} if the request cannot be met.
 *
 * @param slotName such as {@code db.1}, or a service whose slots all move together; empty for all
 *     data of a node
 * @param resolveService returns the name of the service that a name or an ID stands for
 */
public record MoveSelection(SwarmView view, String slotName, UnaryOperator<String> resolveService) {
  private static final Pattern SLOT_NAME = Pattern.compile("(.+)\\.(\\d{1,9})");
  private static final int MAX_SLOTS_LISTED = 5; // in an error message

  private record ServiceSlot(String service, long number) {}

  public NodeId nodeWithData() {
    ServiceSlot slot = resolveSlot();
    return DataGroup.nodeOf(view, slot.service(), slot.number())
        .orElseThrow(
            () ->
                new MoveRefusedException(
                    slotName + ": the node with its data is not in the swarm"));
  }

  /** Returns the node's selected groups whose data a service still needs. */
  public List<DataGroup> groupsOn(NodeId node, Function<NodeId, String> nodeName) {
    if (slotName.isEmpty()) {
      return DataGroup.neededOn(view, node);
    }
    ServiceSlot slot = resolveSlot();
    List<DataGroup> groups =
        DataGroup.on(view, node).stream()
            .filter(group -> group.hasSlot(slot.service(), slot.number()) && group.isNeeded(view))
            .toList();
    if (groups.isEmpty()) {
      throw new MoveRefusedException(
          nodeWithData().equals(node)
              ? "%s needs none of its data: it mounts no volume that it has written to, or has %s=freely"
                  .formatted(slotName, DataPolicy.LABEL)
              : "%s has its data on %s, not on %s"
                  .formatted(slotName, nodeName.apply(nodeWithData()), nodeName.apply(node)));
    }
    return groups;
  }

  /**
   * Returns the move for a plan, which has one entry per group. An entry without a {@code part}
   * (volumes and target node) cannot move, which only a drain that may leave data behind accepts.
   */
  public static MoveSpec toSpec(
      MoveSpec.Host from, List<MovePlan.Entry> entries, MoveSpec.@Nullable Drain drain) {
    for (MovePlan.Entry entry : entries) {
      if (entry.part() == null && (drain == null || !drain.leaveData())) {
        throw new MoveRefusedException(
            String.join(", ", entry.slots()) + " cannot move: " + entry.refusal());
      }
    }
    List<MoveSpec.Part> parts =
        entries.stream().flatMap(entry -> Stream.ofNullable(entry.part())).toList();
    if (parts.isEmpty()) {
      throw new MoveRefusedException(from.hostname() + " has no data that can move");
    }
    return new MoveSpec(from, parts, drain);
  }

  /** The slot's number may be left out if the service has one slot, or all share their volumes. */
  private ServiceSlot resolveSlot() {
    Matcher parts = SLOT_NAME.matcher(slotName);
    boolean hasNumber = parts.matches();
    String service = resolveService.apply(hasNumber ? parts.group(1) : slotName);
    // The service's slots that are recorded as having written to local volumes.
    Set<Long> slots = new TreeSet<>(view.shared().homes().of(service).keySet());
    if (slots.isEmpty()) {
      throw new MoveRefusedException(service + " has no data in local volumes, or has never run");
    }
    long first = slots.iterator().next();
    long number = hasNumber ? Long.parseLong(parts.group(2)) : first;
    boolean shareVolumes =
        DataGroup.nodeOf(view, service, first).stream()
            .flatMap(node -> DataGroup.on(view, node).stream())
            .anyMatch(group -> slots.stream().allMatch(each -> group.hasSlot(service, each)));
    if (!slots.contains(number) || !(hasNumber || slots.size() == 1 || shareVolumes)) {
      String examples =
          slots.stream()
              .limit(MAX_SLOTS_LISTED)
              .map(each -> service + "." + each)
              .collect(Collectors.joining(", "));
      throw new MoveRefusedException(
          "slot: %s (expected: one with data, such as %s)".formatted(slotName, examples), true);
    }
    return new ServiceSlot(service, number);
  }
}
