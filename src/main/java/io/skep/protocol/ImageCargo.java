package io.skep.protocol;

import io.skep.model.image.PinnedImage;

/** An image that the sender keeps. */
public record ImageCargo(PinnedImage image) implements Cargo {
  @Override
  public String place() {
    return "image " + image.reference();
  }
}
