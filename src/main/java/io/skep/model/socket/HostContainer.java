package io.skep.model.socket;

import io.skep.model.Immutable;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A container as the Docker Engine of its host describes it. */
public record HostContainer(
    String id, String name, Map<String, String> labels, boolean running, Instant created) {
  public HostContainer {
    labels = Immutable.sortedOrEmpty(labels);
  }

  public String label(String key) {
    return labels.getOrDefault(key, "");
  }

  /**
   * Returns the task's service; empty for a standalone container. Checks the name too, because an
   * image committed from a task passes the task's labels on to standalone containers.
   */
  public Optional<String> service() {
    return Optional.of(label("com.docker.swarm.service.name"))
        .filter(service -> !service.isEmpty() && name.startsWith(service + "."));
  }

  /** Whether {@code docker compose up}, not {@code docker compose run}, created the container. */
  public boolean isFromComposeUp() {
    return service().isEmpty() && label(ComposeLabels.ONE_OFF).equals("False");
  }

  /** Returns the name that its Compose service would have in a stack named after the project. */
  public String stackServiceName() {
    return ComposeService.fullName(label(ComposeLabels.PROJECT), label(ComposeLabels.SERVICE));
  }

  /** Whether Compose created this container by {@code time}, for what is now this stack service. */
  public boolean isPredecessorOf(String service, Instant time) {
    return isFromComposeUp() && stackServiceName().equals(service) && !created.isAfter(time);
  }

  /** Whether this is a task's container, named by {@code SERVICE.SLOT} or by its Compose name. */
  boolean isTaskNamed(String requestedName) {
    return service().isPresent()
        && (name.replaceFirst("\\.[^.]*$", "").equals(requestedName)
            || requestedName.equals(labels.get(ComposeService.NAME_LABEL)));
  }
}
