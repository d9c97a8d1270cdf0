package io.skep.agent.move;

import java.io.IOException;

/** A permanent failure of a step of a volume move: retrying the step will not help. */
final class StepRefusedException extends IOException {
  StepRefusedException(String message) {
    super(message);
  }
}
