package io.skep.model.socket;

import io.skep.model.Immutable;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A container as the engine of its host describes it. */
public record HostContainer(
    String id, String name, Map<String, String> labels, boolean running, Instant created) {
  /** Copies the labels. */
  public HostContainer {
    labels = Immutable.sortedOrEmpty(labels);
  }

  /** Returns the value of a label; empty if the container lacks it. */
  public String label(String key) {
    return labels.getOrDefault(key, "");
  }

  /**
   * Returns the service of its task; empty for a plain container. The name must fit too, as an
   * image that was committed from a task gives its labels to plain containers.
   */
  public Optional<String> service() {
    return Optional.of(label("com.docker.swarm.service.name"))
        .filter(service -> !service.isEmpty() && name.startsWith(service + "."));
  }

  /** Whether {@code docker compose up} has made it; not so for {@code docker compose run}. */
  public boolean isOfCompose() {
    return service().isEmpty() && label(ComposeLabels.ONE_OFF).equals("False");
  }

  /** Returns the name that its Compose service would have in a stack of the project's name. */
  public String nameInStack() {
    return ComposeService.fullName(label(ComposeLabels.PROJECT), label(ComposeLabels.SERVICE));
  }

  /** Whether Compose has made it for this service of a stack, and before the given time. */
  public boolean precedes(String service, Instant time) {
    return isOfCompose() && nameInStack().equals(service) && !created.isAfter(time);
  }

  /** Whether it is a task's, and its slot has this name, or Compose would give it this one. */
  boolean isTaskCalled(String asked) {
    return service().isPresent()
        && (name.replaceFirst("\\.[^.]*$", "").equals(asked)
            || asked.equals(labels.get(ComposeService.NAME_LABEL)));
  }
}
