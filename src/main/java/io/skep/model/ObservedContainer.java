package io.skep.model;

import java.util.List;
import java.util.Objects;

/**
 * What only its node knows of a container that belongs to no task.
 *
 * @param name its present name, which the engine may have chosen
 * @param hostnames its short id and its host name
 */
public record ObservedContainer(String name, List<String> hostnames, boolean running) {
  /** Copies the list. */
  public ObservedContainer {
    Objects.requireNonNull(name, "name");
    hostnames = List.copyOf(hostnames);
  }
}
