package io.skep.entity.move;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The state of a move of local volumes to other nodes. A part is a group of volumes that move
 * together. After a part has moved, the source node renames its copies to set them aside.
 *
 * @param by the client that started the move
 * @param part the index of the current part, from 0; all earlier ones have moved
 * @param problem why the move was aborted; empty if it was not
 * @param untidy the parts that have moved but whose source copies are not renamed yet. Later parts
 *     do not wait for the renames, because a full disk, a likely reason to move, can block them.
 * @param oldCopies by volume name, the name of the copy that the source node has set aside
 * @param replaced by volume name, the new name of a volume that a target node already had
 */
public record Move(
    MoveSpec spec,
    String by,
    int part,
    MovePhase phase,
    String problem,
    List<Integer> untidy,
    Map<String, String> oldCopies,
    Map<String, String> replaced) {
  /** A node's copy of a part that no task may use. */
  public record BlockedCopy(MoveSpec.Host host, MoveSpec.Part part) {}

  public Move {
    untidy = List.copyOf(untidy);
    oldCopies = Immutable.sortedOrEmpty(oldCopies);
    replaced = Immutable.sortedOrEmpty(replaced);
  }

  /** Returns the part being moved, or the last part once all have moved. */
  public MoveSpec.Part currentPart() {
    return spec.parts().get(Math.min(part, spec.parts().size() - 1));
  }

  /** Returns the parts that have yet to move; none if the move was aborted. */
  public List<MoveSpec.Part> remainingParts() {
    return phase.isBeforeSwitch() ? spec.parts().subList(part, spec.parts().size()) : List.of();
  }

  /** Returns the copies that still bear the volumes' names but are stale, or soon may be. */
  public List<BlockedCopy> staleCopies() {
    List<BlockedCopy> all = new ArrayList<>();
    untidy.forEach(number -> all.add(new BlockedCopy(spec.from(), spec.parts().get(number))));
    if (phase.stopsTasks()) {
      all.add(new BlockedCopy(spec.from(), currentPart()));
    }
    if (phase.stopsTasks() || phase == MovePhase.DISCARDING) { // the target's copy
      all.add(new BlockedCopy(currentPart().to(), currentPart()));
    }
    return all;
  }

  /** Whether the move is still going to change this volume on this node. */
  public boolean willChange(NodeId node, String volume) {
    return Stream.concat(
            staleCopies().stream()
                .filter(each -> each.host().id().equals(node))
                .map(BlockedCopy::part),
            remainingParts().stream()
                .filter(each -> spec.from().id().equals(node) || each.to().id().equals(node)))
        .anyMatch(each -> each.volumes().contains(volume));
  }
}
