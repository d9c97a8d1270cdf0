package io.skep.entity.deployment;

import io.skep.model.NodeId;
import java.util.List;

/**
 * A container of a Compose project that a deployment stops, or starts again.
 *
 * @param host the node's name
 * @param service the name of the service that takes its place
 * @param needs the names of the services that this one depends on
 * @param running whether it ran when it was taken over
 * @param restart the restart policy that it had then
 */
public record ContainerStep(
    NodeId node,
    String host,
    String id,
    String name,
    String project,
    String service,
    List<String> needs,
    boolean running,
    String restart) {
  /** What the name of each such step begins with. */
  public static final String KIND = "container ";

  /** Copies the list. */
  public ContainerStep {
    needs = List.copyOf(needs);
  }

  /** Returns its name among the steps of a deployment. */
  public String words() {
    return KIND + name + " on " + host;
  }
}
