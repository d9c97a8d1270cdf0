package io.skep.entity.deployment;

import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import java.util.List;

/** An image that a deployment first sends to the nodes on which it expects tasks to need it. */
public record ImageStep(PinnedImage image, List<NodeId> nodes) {
  public static final String STEP_NAME_PREFIX = "image ";

  public ImageStep {
    nodes = nodes.stream().distinct().sorted().toList();
  }

  public String stepName() {
    return STEP_NAME_PREFIX + image.tag();
  }
}
