package io.skep.command.admission;

import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveRejection;
import io.skep.entity.move.MoveSpec;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.model.Rejection;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;

/** Checks that a local volume takes part in only one move between nodes at a time. */
public final class MoveRules {
  /** The limit on active moves, including those that only wait for old copies to be renamed. */
  static final int MAX_ACTIVE_MOVES = 200;

  private MoveRules() {}

  public static AdmissionRule of(MoveId id, MoveCommand command) {
    if (!(command instanceof MoveCommand.StartMove(MoveSpec spec))) {
      return AdmissionRule.NONE;
    }
    return new AdmissionRule( // A lock, so that starts are checked one at a time.
        Map.of("the start of a move", id.value()),
        view -> view.shared().moves().get(id).isPresent() ? Optional.empty() : check(view, spec));
  }

  private static Optional<Rejection> check(SwarmView view, MoveSpec spec) {
    if (!view.supports(Feature.DATA_MOVES)) {
      return Optional.of(Feature.DATA_MOVES.unsupportedRejection());
    }
    Moves moves = view.shared().moves(); // all moves in the swarm's state
    if (moves.underWay().size() >= MAX_ACTIVE_MOVES) {
      return Optional.of(
          new MoveRejection(
              "moves under way: " + MAX_ACTIVE_MOVES + " (expected: fewer); see skep data ls"));
    }
    for (MoveSpec.Part part : spec.parts()) {
      for (String volume : part.volumes()) {
        Optional<MoveId> other =
            moves
                .pendingMoveOf(spec.from().id(), volume)
                .or(() -> moves.pendingMoveOf(part.to().id(), volume));
        if (other.isPresent()) {
          return Optional.of(
              new MoveRejection("volume " + volume + " is part of the move " + other.get()));
        }
      }
    }
    return Optional.empty();
  }
}
