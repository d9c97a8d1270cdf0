package io.skep.entity.move;

import io.skep.entity.Decider;
import io.skep.entity.move.MoveCommand.AbandonMove;
import io.skep.entity.move.MoveCommand.FinishPhase;
import io.skep.entity.move.MoveCommand.StartMove;
import io.skep.entity.move.MoveEvent.MoveAbandoned;
import io.skep.entity.move.MoveEvent.MoveStarted;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NotFound;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a move of local volumes to other nodes. Each part, a group of volumes that
 * move together, is either moved or aborted, whichever event is stored first. A moved part is
 * "untidy" until the source node has renamed its outdated copy ({@code OldCopyKept}); in the phase
 * TIDYING, only these renames remain. SWITCHING puts the copies in place on the target node.
 */
public record MoveDecider(String id) implements Decider<MoveCommand, MoveEvent, Move> {
  private static final int MAX_REASON_LENGTH = 2_000;

  @Override
  public Decision<MoveEvent> decide(@Nullable Move state, MoveCommand command) {
    if (state == null) {
      return command instanceof StartMove(MoveSpec spec) && !spec.parts().isEmpty()
          ? Decision.accept(new MoveStarted(spec))
          : Decision.refuse(new NotFound(EntityKind.MOVE, id));
    }
    return switch (command) {
      case StartMove _ -> Decision.noChange();
      case MoveCommand.FailAfterRestore _ ->
          Decision.acceptIf(!state.phase().hasEnded(), new MoveEvent.MoveForgotten());
      case FinishPhase(MoveEvent.OldCopyKept kept) ->
          Decision.acceptIf(
              state.untidy().contains(kept.part()) && !state.phase().hasEnded(), kept);
      case FinishPhase(MoveEvent.Step step) ->
          Decision.acceptIf(
              step.part() == state.part() && step.endedPhase() == state.phase(), step);
      case AbandonMove _ when !state.problem().isEmpty() -> Decision.noChange();
      case AbandonMove _
          when state.phase() == MovePhase.DONE || state.phase() == MovePhase.TIDYING ->
          Decision.refuse(
              new MoveRejection("move " + id + ": too late to cancel, as all its data have moved"));
      case AbandonMove(String reason) ->
          Decision.accept(
              new MoveAbandoned(reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH))));
    };
  }

  @Override
  public Move apply(@Nullable Move state, MoveEvent event, Meta meta) {
    if (event instanceof MoveStarted(MoveSpec spec)) {
      String startedBy = meta.principal().subject();
      return new Move(spec, startedBy, 0, MovePhase.COPYING, "", List.of(), Map.of(), Map.of());
    }
    if (state == null) {
      throw new IllegalStateException("move " + id + ": starts with " + event);
    }
    List<Integer> partsToRename = new ArrayList<>(state.untidy());
    Map<String, String> oldCopies = new HashMap<>(state.oldCopies());
    // the new names of the target's volumes that had the same names as the moved ones
    Map<String, String> replaced = new HashMap<>(state.replaced());
    if (event instanceof MoveEvent.DataMoved moved) {
      partsToRename.add(moved.part());
      replaced.putAll(moved.replaced());
    } else if (event instanceof MoveEvent.OldCopyKept kept) {
      partsToRename.removeIf(part -> part == kept.part());
      oldCopies.putAll(kept.names());
    }
    String problem =
        switch (event) {
          case MoveAbandoned(String reason) -> reason;
          case MoveEvent.MoveForgotten _ -> "the swarm was restored";
          default -> state.problem();
        };
    MovePhase phase = nextPhase(state, event);
    MovePhase finalPhase = problem.isEmpty() ? MovePhase.DONE : MovePhase.FAILED;
    return new Move(
        state.spec(),
        state.by(),
        state.part() + (event instanceof MoveEvent.DataMoved ? 1 : 0),
        phase == MovePhase.TIDYING && partsToRename.isEmpty() ? finalPhase : phase,
        problem,
        partsToRename,
        oldCopies,
        replaced);
  }

  private static MovePhase nextPhase(Move state, MoveEvent event) {
    return switch (event) {
      case MoveStarted _, MoveEvent.OldCopyKept _ -> state.phase();
      case MoveEvent.DataCopied _ -> MovePhase.STOPPING;
      case MoveEvent.CopyVerified _ -> MovePhase.SWITCHING;
      case MoveEvent.DataMoved _ when state.remainingParts().size() > 1 -> MovePhase.COPYING;
      case MoveEvent.DataMoved _ when state.spec().drain() != null -> MovePhase.DRAINING;
      case MoveAbandoned _ when state.phase().isBeforeSwitch() -> MovePhase.DISCARDING;
      case MoveEvent.DataMoved _,
          MoveEvent.DrainBegun _,
          MoveEvent.CopyDiscarded _,
          MoveAbandoned _ ->
          MovePhase.TIDYING;
      case MoveEvent.MoveForgotten _ -> MovePhase.FAILED;
    };
  }
}
