package io.skep.orchestrator.data;

import io.skep.model.NodeId;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.state.LocalData;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The gate before Skep removes an old copy: nobody needs it, and a node has just shown the current
 * copy of each of its users.
 */
public record CopyRemoval(LocalData data, VolumeRecord copy) {
  /** Returns the removals of the old copies of a service; of all services for an empty name. */
  public static List<CopyRemoval> of(LocalData data, String service) {
    return (service.isEmpty() ? data.all() : data.of(service))
        .stream()
            .filter(record -> data.currentUsers(record).isEmpty() || data.isOfRemovedHost(record))
            .map(record -> new CopyRemoval(data, record))
            .toList();
  }

  /** Returns the current copies that their nodes must show. */
  public List<VolumeRecord> witnesses() {
    return copy.users().stream()
        .flatMap(user -> data.currentCopy(copy, user).stream())
        .distinct()
        .toList();
  }

  /** Whether only the record is removed, as the copy is lost or its node has left the swarm. */
  public boolean isOutOfReach() {
    return copy.state().isLost() || data.view().node(data.node(copy.host())).isEmpty();
  }

  /**
   * Returns why the copy must stay; empty if it may be removed.
   *
   * @param surveys what nodes have answered just now; a silent node has no entry
   */
  public Optional<String> obstacle(Map<NodeId, VolumeSurvey> surveys) {
    NodeId node = data.node(copy.host());
    for (SlotUse user : copy.users()) {
      VolumeRecord current =
          data.currentCopy(copy, user).filter(it -> !it.equals(copy)).orElse(null);
      // A removed service may be deployed again, and must then still be able to return.
      if (data.hasOpenLoss(user)
          || (user.loss() == SlotUse.Loss.LEFT
              && copy.state() == CopyState.FILLED
              && data.service(user.service()).isEmpty())) {
        return Optional.of(
            "%s has lost data unasked; return it to a copy, or accept the loss first"
                .formatted(user.slotName()));
      }
      if (!isOutOfReach() && (current == null || !isShown(current, surveys))) {
        return Optional.of(
            "it may be the last copy: "
                + (current == null
                    ? user.slotName() + " has no other"
                    : "%s does not show files in volume %s"
                        .formatted(current.host().hostname(), current.name())));
      }
      if (copy.original().isEmpty()
          && data.tasks(copy, user).anyMatch(task -> node.equals(task.nodeId()))) {
        return Optional.of(user.slotName() + " has a task on that node");
      }
    }
    if (data.view().shared().moves().claiming(node, copy.name()).isPresent()) {
      return Optional.of("it is part of a move");
    }
    return Optional.of("its node does not answer")
        .filter(_ -> !isOutOfReach() && !surveys.containsKey(node));
  }

  private boolean isShown(VolumeRecord current, Map<NodeId, VolumeSurvey> surveys) {
    return !current.state().isLost()
        && Optional.ofNullable(surveys.get(data.node(current.host())))
            .filter(survey -> survey.obstacle().isEmpty())
            .flatMap(survey -> survey.volume(current.name()))
            .filter(
                volume ->
                    !volume.empty()
                        && (volume.obstacle().isEmpty() || current.state() == CopyState.FILLED))
            .isPresent();
  }
}
