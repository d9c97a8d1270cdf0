package io.skep.automation.registry;

import io.skep.model.spec.container.ImageName;

/** An image name as the registry API needs it. {@code registry} is empty for Docker Hub. */
record ImageTag(String registry, String repository, String tag) {
  /** Splits a valid name that has a tag and no digest. */
  static ImageTag of(String image) {
    String name = ImageName.familiar(image);
    String registry = ImageName.registry(name);
    int colon = name.lastIndexOf(':');
    String path = name.substring(registry.isEmpty() ? 0 : registry.length() + 1, colon);
    return new ImageTag(
        registry,
        registry.isEmpty() && !path.contains("/") ? "library/" + path : path,
        name.substring(colon + 1));
  }
}
