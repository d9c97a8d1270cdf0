package io.skep.api.network;

import io.skep.api.resource.FilterSet;
import io.skep.entity.network.Network;
import io.skep.model.NetworkId;
import io.skep.model.spec.NetworkSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Applies the {@code filters} parameter of list and prune requests to the swarm's networks. */
record NetworkFilter(FilterSet filters) {
  boolean passes(NetworkId id, Network network) {
    NetworkSpec spec = network.spec();
    return contains("id", id.value())
        && contains("name", network.name())
        && filters.exact("driver", () -> String.valueOf(spec.driver()))
        && filters.exact("scope", () -> "swarm")
        && filters.exact("type", () -> "custom")
        && labels("label", spec)
        && dangling();
  }

  /** For Docker, all swarm networks except predefined ones are dangling, even if in use. */
  private boolean dangling() {
    List<String> wanted = filters.of("dangling");
    return wanted.isEmpty()
        || wanted.getFirst().equals("1")
        || wanted.getFirst().equalsIgnoreCase("true");
  }

  /** Whether a prune request with these filters may remove the network. */
  boolean prunes(NetworkSpec spec) {
    boolean kept = filters.has("label!") && labels("label!", spec);
    return labels("label", spec) && !kept && !filters.has("until");
  }

  private boolean labels(String kind, NetworkSpec spec) {
    return filters.labels(kind, Objects.requireNonNullElse(spec.labels(), Map.of()));
  }

  /** Network names match on any substring, unlike the names of other objects. */
  private boolean contains(String kind, String text) {
    List<String> wanted = filters.of(kind);
    return wanted.isEmpty() || wanted.stream().anyMatch(text::contains);
  }
}
