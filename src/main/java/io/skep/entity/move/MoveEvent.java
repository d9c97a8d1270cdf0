package io.skep.entity.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import java.util.List;
import java.util.Map;

/**
 * Events of a move of local volumes from a source node to a target node. A part is a group of
 * volumes that move together. The source's copy of a part is authoritative until {@link DataMoved},
 * then the target's.
 */
public sealed interface MoveEvent {
  /** The move started, and its first part is being copied. */
  record MoveStarted(MoveSpec spec) implements MoveEvent {}

  /** The end of one phase of one part. */
  sealed interface Step extends MoveEvent {
    /** Returns the index of the part, from 0. */
    int part();

    default MovePhase endedPhase() {
      return switch (this) {
        case DataCopied _ -> MovePhase.COPYING;
        case CopyVerified _ -> MovePhase.STOPPING;
        case DataMoved _ -> MovePhase.SWITCHING; // the target gives its copies the volumes' names
        case OldCopyKept _ -> MovePhase.TIDYING; // the source renames its outdated copies
        case DrainBegun _ -> MovePhase.DRAINING;
        case CopyDiscarded _ -> MovePhase.DISCARDING;
      };
    }
  }

  /** Most data was copied while the tasks ran. They stop next, so that the rest can be copied. */
  record DataCopied(int part) implements Step {}

  /** The tasks have stopped, and the target node has an exact copy on its disk. */
  record CopyVerified(int part) implements Step {}

  /**
   * The copy of the volumes on {@code to} became authoritative. Volumes of the same names that
   * already existed there were renamed; {@code replaced} maps their old names to the new ones.
   */
  record DataMoved(
      int part,
      List<String> volumes,
      MoveSpec.Host from,
      MoveSpec.Host to,
      Map<String, String> replaced)
      implements Step {
    public DataMoved {
      volumes = List.copyOf(volumes);
      replaced = Immutable.sortedOrEmpty(replaced);
    }
  }

  /** The source node renamed its outdated copies; {@code names} maps old names to new ones. */
  record OldCopyKept(int part, Map<String, String> names) implements Step {
    public OldCopyKept {
      names = Immutable.sortedOrEmpty(names);
    }
  }

  /** The source node's availability was set to drain. */
  record DrainBegun(int part) implements Step {}

  /**
   * After an abort, the target node no longer has any volume of the part under its original name.
   * {@code kept} maps volume names to the names under which that node retains copies.
   */
  record CopyDiscarded(
      int part, @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> kept)
      implements Step {
    public CopyDiscarded {
      kept = Immutable.sortedOrEmpty(kept);
    }
  }

  /** A restore from a backup ended the move. Nodes are left alone: they may be further along. */
  record MoveForgotten() implements MoveEvent {}

  /** The move was aborted: remaining parts stay where they are, and the node is not drained. */
  record MoveAbandoned(String reason) implements MoveEvent {}
}
