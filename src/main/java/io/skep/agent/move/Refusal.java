package io.skep.agent.move;

import java.io.IOException;

/** An order cannot be carried out, however often it is repeated. */
final class Refusal extends IOException {
  private static final long serialVersionUID = 1;

  Refusal(String message) {
    super(message);
  }
}
