package io.skep.agent.engine;

import java.io.IOException;
import java.io.Serial;

/** An engine's disk lacks the room to load an image. Nothing of the image has been stored. */
public final class NoRoomException extends IOException {
  @Serial private static final long serialVersionUID = 1;

  private final long bytes;

  public NoRoomException(String message, long bytes) {
    super(message);
    this.bytes = bytes;
  }

  /** How many bytes must be free. */
  public long bytes() {
    return bytes;
  }
}
