package io.skep.entity.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import java.util.List;
import java.util.Map;

/**
 * Events of a move of local volumes to other nodes. A part is a group of volumes that move
 * together. The source's copy of a part is authoritative until {@link DataMoved}, then the
 * target's.
 */
public sealed interface MoveEvent {
  /** The move started with copying its first part. */
  record MoveStarted(MoveSpec spec) implements MoveEvent {}

  /** The end of one phase of one part. */
  sealed interface Step extends MoveEvent {
    /** Returns the index of the part, from 0. */
    int part();

    default MovePhase endedPhase() {
      return switch (this) {
        case DataCopied _ -> MovePhase.COPYING;
        case CopyVerified _ -> MovePhase.STOPPING;
        case DataMoved _ -> MovePhase.SWITCHING;
        case OldCopyKept _ -> MovePhase.TIDYING;
        case DrainBegun _ -> MovePhase.DRAINING;
        case CopyDiscarded _ -> MovePhase.DISCARDING;
      };
    }
  }

  /** Little is left to copy, so the tasks stop. */
  record DataCopied(int part) implements Step {}

  /** The tasks have stopped, and the target node has an exact copy on its disk. */
  record CopyVerified(int part) implements Step {}

  /**
   * The copy of the volumes on {@code to} became authoritative.
   *
   * @param replaced by volume name, the new name of the volume that {@code to} had under that name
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

  /** The source node renamed its copies; {@code names} maps each volume name to the new name. */
  record OldCopyKept(int part, Map<String, String> names) implements Step {
    public OldCopyKept {
      names = Immutable.sortedOrEmpty(names);
    }
  }

  /** The source node's availability was set to drain. */
  record DrainBegun(int part) implements Step {}

  /**
   * After an abort, the target node no longer has any volume of the part under its original name.
   *
   * @param kept by volume name, the names under which the target node retains copies
   */
  record CopyDiscarded(
      int part, @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> kept)
      implements Step {
    public CopyDiscarded {
      kept = Immutable.sortedOrEmpty(kept);
    }
  }

  /** The swarm was restored. Nodes get no instructions, since they may be ahead of the backup. */
  record MoveForgotten() implements MoveEvent {}

  /** The move was aborted: remaining parts stay where they are, and the node is not drained. */
  record MoveAbandoned(String reason) implements MoveEvent {}
}
