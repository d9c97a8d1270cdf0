package io.skep.model;

import java.util.List;
import java.util.Objects;

/**
 * What a node reports about a standalone container, that is, one that belongs to no task. The name
 * is its current one, and the hostnames are its short ID and its hostname.
 */
public record ObservedContainer(String name, List<String> hostnames, boolean running) {
  public ObservedContainer {
    Objects.requireNonNull(name, "name");
    hostnames = List.copyOf(hostnames);
  }
}
