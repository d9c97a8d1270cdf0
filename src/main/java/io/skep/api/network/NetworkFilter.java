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
  boolean matches(NetworkId id, Network network) {
    NetworkSpec spec = network.spec();
    return contains("id", id.value())
        && contains("name", network.name())
        && filters.matchesExactly("driver", () -> String.valueOf(spec.driver()))
        && filters.matchesExactly("scope", () -> "swarm")
        && filters.matchesExactly("type", () -> "custom")
        && matchesLabels("label", spec)
        && matchesDangling();
  }

  /** For Docker, all swarm networks except predefined ones are dangling, even if in use. */
  private boolean matchesDangling() {
    List<String> values = filters.of("dangling");
    return values.isEmpty()
        || values.getFirst().equals("1")
        || values.getFirst().equalsIgnoreCase("true");
  }

  /** Whether a prune request with these filters may remove the network. */
  boolean allowsPruning(NetworkSpec spec) {
    boolean excluded = filters.has("label!") && matchesLabels("label!", spec);
    return matchesLabels("label", spec) && !excluded && !filters.has("until");
  }

  private boolean matchesLabels(String kind, NetworkSpec spec) {
    return filters.matchesLabels(kind, Objects.requireNonNullElse(spec.labels(), Map.of()));
  }

  /** Network names match on any substring, unlike the names of other objects. */
  private boolean contains(String kind, String text) {
    List<String> values = filters.of(kind);
    return values.isEmpty() || values.stream().anyMatch(text::contains);
  }
}
