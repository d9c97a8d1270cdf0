package io.skep.protocol;

import io.skep.model.image.PinnedImage;

/** The content of a node-to-node transfer that copies an image which is in no registry. */
public record ImageCargo(PinnedImage image) implements Cargo {
  /** One key for all images: they arrive one at a time, so that shared layers are sent once. */
  @Override
  public String destination() {
    return "images";
  }
}
