package io.skep.entity.deployment;

import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import java.util.List;

/**
 * An image that a deployment has sent to nodes before it changes any service.
 *
 * @param nodes those on which its tasks are expected to start
 */
public record ImageStep(PinnedImage image, List<NodeId> nodes) {
  /** What the name of each such step begins with. */
  public static final String KIND = "image ";

  /** Sorts the list. */
  public ImageStep {
    nodes = nodes.stream().distinct().sorted().toList();
  }

  /** Returns its name among the steps of a deployment. */
  public String words() {
    return KIND + image.tag();
  }
}
