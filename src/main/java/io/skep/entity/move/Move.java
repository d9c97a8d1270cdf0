package io.skep.entity.move;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The state of a move.
 *
 * @param by who has started it
 * @param part the number of the present part, from 0; all earlier ones have moved
 * @param problem why it was given up; empty if it was not
 * @param oldCopies the names under which the old node keeps what has moved, by the real names
 */
public record Move(
    MoveSpec spec,
    String by,
    int part,
    MovePhase phase,
    String problem,
    Map<String, String> oldCopies) {
  /** Copies the map. */
  public Move {
    oldCopies = Immutable.sortedOrEmpty(oldCopies);
  }

  /** Returns the present part; after the last one has moved, still that. */
  public MoveSpec.Part present() {
    return spec.parts().get(Math.min(part, spec.parts().size() - 1));
  }

  /** Whether the new node has the copy of this part that counts. */
  public boolean hasMoved(int number) {
    return number < part || (number == part && phase == MovePhase.TIDYING);
  }

  /** Returns the parts that are still to move. */
  public List<MoveSpec.Part> outstanding() {
    return problem.isEmpty() && !phase.hasEnded()
        ? spec.parts().subList(hasMoved(part) ? part + 1 : part, spec.parts().size())
        : List.of();
  }

  /** Returns the nodes whose copy of the present part no task may use. */
  public List<MoveSpec.Host> closed() {
    return switch (phase) {
      case STOPPING, SWITCHING -> List.of(spec.from(), present().to());
      case TIDYING -> List.of(spec.from());
      case DISCARDING -> List.of(present().to());
      case COPYING, DRAINING, DONE, FAILED -> List.of();
    };
  }

  /** Whether it is still going to change this volume on this node. */
  public boolean claims(NodeId node, String volume) {
    return (present().volumes().contains(volume)
            && closed().stream().anyMatch(host -> host.id().equals(node)))
        || outstanding().stream()
            .filter(each -> spec.from().id().equals(node) || each.to().id().equals(node))
            .anyMatch(each -> each.volumes().contains(volume));
  }
}
