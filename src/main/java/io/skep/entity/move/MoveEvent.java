package io.skep.entity.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import java.util.List;
import java.util.Map;

/**
 * What happens to a move. Of each part, the old node's copy counts until {@link DataMoved}, and the
 * new node's from then on.
 */
public sealed interface MoveEvent {
  /** The first part is being copied. */
  record MoveStarted(MoveSpec spec) implements MoveEvent {}

  /** The end of a phase of the part with this number. */
  sealed interface Step extends MoveEvent {
    /** Returns the number of the part. */
    int part();

    /** Returns the phase that it ends. */
    default MovePhase ends() {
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

  /** The tasks have stopped, and the new node has an exact copy on its disk. */
  record CopyVerified(int part) implements Step {}

  /**
   * The copy of the volumes on {@code to} counts.
   *
   * @param replaced the names under which that node keeps what it had under the real ones
   */
  record DataMoved(
      int part,
      List<String> volumes,
      MoveSpec.Host from,
      MoveSpec.Host to,
      Map<String, String> replaced)
      implements Step {
    /** Copies the collections. */
    public DataMoved {
      volumes = List.copyOf(volumes);
      replaced = Immutable.sortedOrEmpty(replaced);
    }
  }

  /** The old node keeps its copy under these names, by the real ones. */
  record OldCopyKept(int part, Map<String, String> names) implements Step {
    /** Copies the map. */
    public OldCopyKept {
      names = Immutable.sortedOrEmpty(names);
    }
  }

  /** The old node's availability is drain. */
  record DrainBegun(int part) implements Step {}

  /**
   * The new node has no volume of the part that was given up under its real name.
   *
   * @param kept the names under which it keeps copies, by the volume's real name
   */
  record CopyDiscarded(
      int part, @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> kept)
      implements Step {
    /** Copies the map. */
    public CopyDiscarded {
      kept = Immutable.sortedOrEmpty(kept);
    }
  }

  /** The swarm was restored. The nodes may have gone on since the backup, so they get no order. */
  record MoveForgotten() implements MoveEvent {}

  /** What has not moved yet stays where it is, and the node is not drained. */
  record MoveAbandoned(String reason) implements MoveEvent {}
}
