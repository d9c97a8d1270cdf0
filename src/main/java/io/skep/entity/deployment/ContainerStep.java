package io.skep.entity.deployment;

import io.skep.model.NodeId;
import java.util.List;

/**
 * A container of a Compose project that a deployment stops to replace it, or starts again.
 *
 * @param host the node's hostname
 * @param service the name of the swarm service that replaces the container
 * @param needs the names of the services that {@code service} depends on
 * @param running whether the container was running when the deployment replaced the project
 * @param restart the container's restart policy at that time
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
  public static final String STEP_NAME_PREFIX = "container ";

  public ContainerStep {
    needs = List.copyOf(needs);
  }

  public String stepName() {
    return STEP_NAME_PREFIX + name + " on " + host;
  }
}
