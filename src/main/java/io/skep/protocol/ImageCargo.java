package io.skep.protocol;

import io.skep.model.image.PinnedImage;

/** An image that the sender keeps. */
public record ImageCargo(PinnedImage image) implements Cargo {
  /** A node gets one image at a time, so that a layer which several share is sent once. */
  @Override
  public String place() {
    return "images";
  }
}
