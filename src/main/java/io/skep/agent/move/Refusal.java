package io.skep.agent.move;

import java.io.IOException;

/** A permanent failure of a step of a volume move: retrying the step will not help. */
final class Refusal extends IOException {
  private static final long serialVersionUID = 1;

  Refusal(String message) {
    super(message);
  }
}
