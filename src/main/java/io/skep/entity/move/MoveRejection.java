package io.skep.entity.move;

import io.skep.model.Rejection;
import io.skep.model.Rejection.Code;

/** Why a command is refused that concerns moving local volumes to another node. */
public record MoveRejection(String message) implements Rejection {
  @Override
  public Code code() {
    return Code.FAILED_PRECONDITION;
  }
}
