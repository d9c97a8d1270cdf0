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
 * Decides whether an old copy of a local volume may be deleted. A copy is the volume on one host;
 * its users are the slots (service replicas) that have mounted it, and it is old once they use
 * another. No slot may still need it, and the nodes must just have confirmed that the current copy
 * of each of those slots has files.
 */
public record CopyRemoval(LocalData data, VolumeRecord copy) {
  /** Returns a removal for each old copy of the service; of all services for an empty name. */
  public static List<CopyRemoval> candidates(LocalData data, String service) {
    return (service.isEmpty() ? data.all() : data.recordsOf(service))
        .stream()
            .filter(
                record -> data.currentUsers(record).isEmpty() || data.isGlobalOnRemovedNode(record))
            .map(record -> new CopyRemoval(data, record))
            .toList();
  }

  /** Returns the current copies that must be confirmed before the old copy is deleted. */
  public List<VolumeRecord> copiesToConfirm() {
    return copy.users().stream()
        .flatMap(user -> data.currentCopy(copy, user).stream())
        .distinct()
        .toList();
  }

  /** Whether the copy is lost or its node has left, so that only its record is removed. */
  public boolean isUnreachable() {
    return copy.state().isLost() || data.view().node(data.currentNode(copy.host())).isEmpty();
  }

  /** Returns why the copy must stay, if it must. A survey is a node's fresh report on volumes. */
  public Optional<String> reasonToKeep(Map<NodeId, VolumeSurvey> surveys) {
    NodeId node = data.currentNode(copy.host());
    for (SlotUse user : copy.users()) {
      VolumeRecord current =
          data.currentCopy(copy, user).filter(it -> !it.equals(copy)).orElse(null);
      // Also keep a copy that a removed service's slot LEFT behind: a redeploy may need it.
      if (data.hasUnresolvedLoss(user)
          || (user.loss() == SlotUse.Loss.LEFT
              && copy.state() == CopyState.FILLED
              && data.service(user.service()).isEmpty())) {
        return Optional.of(
            "%s has lost data unasked; return it to a copy, or accept the loss first"
                .formatted(user.slotName()));
      }
      if (!isUnreachable() && (current == null || !isConfirmed(current, surveys))) {
        return Optional.of(
            "it may be the last copy: "
                + (current == null
                    ? user.slotName() + " has no other"
                    : "%s does not show files in volume %s"
                        .formatted(current.host().hostname(), current.name())));
      }
      if (copy.original().isEmpty() // No move renamed it, so a task here would mount it.
          && data.runnableTasks(copy, user).anyMatch(task -> node.equals(task.nodeId()))) {
        return Optional.of(user.slotName() + " has a task on that node");
      }
    }
    // A move relocates volumes to another node.
    if (data.view().shared().moves().pendingMoveOf(node, copy.name()).isPresent()) {
      return Optional.of("it is part of a move");
    }
    return Optional.of("its node does not answer")
        .filter(_ -> !isUnreachable() && !surveys.containsKey(node));
  }

  /** Whether a survey shows files in the copy. An obstacle is a problem that the node reports. */
  private boolean isConfirmed(VolumeRecord current, Map<NodeId, VolumeSurvey> surveys) {
    return !current.state().isLost()
        && Optional.ofNullable(surveys.get(data.currentNode(current.host())))
            .filter(survey -> survey.obstacle().isEmpty())
            .flatMap(survey -> survey.volume(current.name()))
            .filter(
                volume ->
                    !volume.empty()
                        && (volume.obstacle().isEmpty() || current.state() == CopyState.FILLED))
            .isPresent();
  }
}
