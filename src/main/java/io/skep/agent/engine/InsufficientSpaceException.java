package io.skep.agent.engine;

import java.io.IOException;

/** The engine's disk is too full to load an image. No part of the image has been stored. */
public final class InsufficientSpaceException extends IOException {
  private final long requiredBytes;

  public InsufficientSpaceException(String message, long requiredBytes) {
    super(message);
    this.requiredBytes = requiredBytes;
  }

  public long requiredBytes() {
    return requiredBytes;
  }
}
