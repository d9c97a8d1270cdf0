package io.skep.agent.engine;

import java.io.IOException;
import java.io.Serial;

/** The engine's disk is too full to load an image. No part of the image has been stored. */
public final class NoRoomException extends IOException {
  @Serial private static final long serialVersionUID = 1;

  private final long bytes;

  public NoRoomException(String message, long bytes) {
    super(message);
    this.bytes = bytes;
  }

  public long bytes() {
    return bytes;
  }
}
