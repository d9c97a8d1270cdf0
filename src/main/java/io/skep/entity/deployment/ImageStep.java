package io.skep.entity.deployment;

import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import java.util.List;

/**
 * An image that a deployment sends to nodes before it changes any service.
 *
 * @param nodes the nodes on which tasks with this image are expected to start
 */
public record ImageStep(PinnedImage image, List<NodeId> nodes) {
  public static final String STEP_NAME_PREFIX = "image ";

  public ImageStep {
    nodes = nodes.stream().distinct().sorted().toList();
  }

  public String stepName() {
    return STEP_NAME_PREFIX + image.tag();
  }
}
