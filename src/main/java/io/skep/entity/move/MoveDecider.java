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
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decider of a move. A part either moves or is given up, whichever is stored first. */
public record MoveDecider(String id) implements Decider<MoveCommand, MoveEvent, Move> {
  private static final int LONGEST_REASON = 2_000;

  @Override
  public Decision<MoveEvent> decide(@Nullable Move state, MoveCommand command) {
    if (state == null) {
      return command instanceof StartMove(MoveSpec spec) && !spec.parts().isEmpty()
          ? Decision.accept(new MoveStarted(spec))
          : Decision.refuse(new NotFound(EntityKind.MOVE, id));
    }
    return switch (command) {
      case StartMove _ -> Decision.nothing();
      case MoveCommand.ForgetMove _ ->
          Decision.acceptIf(!state.phase().hasEnded(), new MoveEvent.MoveForgotten());
      case FinishPhase(MoveEvent.Step step) ->
          Decision.acceptIf(step.part() == state.part() && step.ends() == state.phase(), step);
      case AbandonMove _ when !state.problem().isEmpty() -> Decision.nothing();
      case AbandonMove _ when state.phase() == MovePhase.DONE || isOnlyTidying(state) ->
          Decision.refuse(
              new MoveRejection(
                  "move " + id + ": all has moved (expected: one that is under way)"));
      case AbandonMove(String reason) ->
          Decision.accept(
              new MoveAbandoned(reason.substring(0, Math.min(reason.length(), LONGEST_REASON))));
    };
  }

  private static boolean isOnlyTidying(Move state) {
    return state.outstanding().isEmpty() && state.spec().drain() == null;
  }

  @Override
  public Move apply(@Nullable Move state, MoveEvent event, Meta meta) {
    if (event instanceof MoveStarted(MoveSpec spec)) {
      return new Move(spec, meta.principal().subject(), 0, MovePhase.COPYING, "", Map.of());
    }
    if (state == null) {
      throw new IllegalStateException("move " + id + ": starts with " + event);
    }
    Map<String, String> copies = new HashMap<>(state.oldCopies());
    if (event instanceof MoveEvent.OldCopyKept kept) {
      copies.putAll(kept.names());
    }
    MovePhase phase = phase(state, event);
    return new Move(
        state.spec(),
        state.by(),
        state.part() + (state.hasMoved(state.part()) && phase != MovePhase.TIDYING ? 1 : 0),
        phase,
        switch (event) {
          case MoveAbandoned(String reason) -> reason;
          case MoveEvent.MoveForgotten _ -> "the swarm was restored";
          default -> state.problem();
        },
        copies);
  }

  private static MovePhase phase(Move state, MoveEvent event) {
    return switch (event) {
      case MoveStarted _ -> state.phase();
      case MoveEvent.DataCopied _ -> MovePhase.STOPPING;
      case MoveEvent.CopyVerified _ -> MovePhase.SWITCHING;
      case MoveEvent.DataMoved _ -> MovePhase.TIDYING;
      case MoveEvent.OldCopyKept _ when !state.problem().isEmpty() -> MovePhase.FAILED;
      case MoveEvent.OldCopyKept _ when !state.outstanding().isEmpty() -> MovePhase.COPYING;
      case MoveEvent.OldCopyKept _ ->
          state.spec().drain() == null ? MovePhase.DONE : MovePhase.DRAINING;
      case MoveEvent.DrainBegun _ -> MovePhase.DONE;
      case MoveEvent.CopyDiscarded _, MoveEvent.MoveForgotten _ -> MovePhase.FAILED;
      case MoveAbandoned _ when state.phase().isBeforeSwitch() -> MovePhase.DISCARDING;
      case MoveAbandoned _ ->
          state.phase() == MovePhase.TIDYING ? MovePhase.TIDYING : MovePhase.FAILED;
    };
  }
}
