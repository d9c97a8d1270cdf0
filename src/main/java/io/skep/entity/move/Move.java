package io.skep.entity.move;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The state of a move.
 *
 * @param by who has started it
 * @param part the number of the present part, from 0; all earlier ones have moved
 * @param problem why it was given up; empty if it was not
 * @param untidy the parts that have moved, but whose old copies still have the real names. Nothing
 *     waits for them, as a full disk is a good reason to move, and may keep a node from renaming.
 * @param oldCopies the names under which the old node keeps what has moved, by the real names
 * @param replaced the same for what the new nodes had under those names before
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
  /** A node whose copy of a part no task may use. */
  public record Closed(MoveSpec.Host host, MoveSpec.Part part) {}

  /** Copies the collections. */
  public Move {
    untidy = List.copyOf(untidy);
    oldCopies = Immutable.sortedOrEmpty(oldCopies);
    replaced = Immutable.sortedOrEmpty(replaced);
  }

  /** Returns the present part; after the last one has moved, still that. */
  public MoveSpec.Part present() {
    return spec.parts().get(Math.min(part, spec.parts().size() - 1));
  }

  /** Returns the parts that are still to move. */
  public List<MoveSpec.Part> outstanding() {
    return phase.isBeforeSwitch() ? spec.parts().subList(part, spec.parts().size()) : List.of();
  }

  /** Returns the copies that do not count, or may not in a moment, and have the real names. */
  public List<Closed> closed() {
    List<Closed> all = new ArrayList<>();
    untidy.forEach(number -> all.add(new Closed(spec.from(), spec.parts().get(number))));
    if (phase.stopsTasks()) {
      all.add(new Closed(spec.from(), present()));
    }
    if (phase.stopsTasks() || phase == MovePhase.DISCARDING) {
      all.add(new Closed(present().to(), present()));
    }
    return all;
  }

  /** Whether it is still going to change this volume on this node. */
  public boolean claims(NodeId node, String volume) {
    return Stream.concat(
            closed().stream().filter(each -> each.host().id().equals(node)).map(Closed::part),
            outstanding().stream()
                .filter(each -> spec.from().id().equals(node) || each.to().id().equals(node)))
        .anyMatch(each -> each.volumes().contains(volume));
  }
}
