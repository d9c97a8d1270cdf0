package io.skep.entity.move;

import io.skep.model.Rejection;
import io.skep.model.Rejection.Code;

/** Why a command to a move of local volumes is refused. */
public record MoveRejection(String message) implements Rejection {
  @Override
  public Code code() {
    return Code.FAILED_PRECONDITION;
  }
}
