package io.skep.api.event;

import java.util.List;
import java.util.Map;

/** Selects swarm events by the same rules as Docker Engine's {@code docker events --filter}. */
record SwarmEventFilter(Map<String, List<String>> filters) {

  /** The filters that the engine matches against ID and name prefixes, for any type of event. */
  private static final List<String> NAME_FILTERS =
      List.of(
          "daemon",
          "container",
          "plugin",
          "volume",
          "network",
          "node",
          "service",
          "secret",
          "config");

  private static final List<String> SWARM_TYPES =
      List.of("node", "service", "secret", "config", "network");

  boolean includes(SwarmEvent event) {
    return matchesExactly("event", event.action())
        && matchesExactly("type", event.type())
        && matchesExactly("scope", SwarmEvent.SCOPE)
        && NAME_FILTERS.stream().allMatch(kind -> matchesPrefix(kind, event))
        && (matchesExactly("image", event.id()) || matchesExactly("image", ""))
        && hasLabels(event.attributes());
  }

  /** Whether the filter admits only swarm events, so that the engine has nothing to add. */
  boolean admitsOnlySwarm() {
    List<String> scopes = filters.getOrDefault("scope", List.of());
    return !scopes.isEmpty() && scopes.stream().allMatch(SwarmEvent.SCOPE::equals);
  }

  /** Whether the filter admits no swarm events, so that the swarm's state is not needed. */
  boolean excludesSwarm() {
    List<String> scopes = filters.getOrDefault("scope", List.of());
    List<String> types = filters.getOrDefault("type", List.of());
    return (!scopes.isEmpty() && !scopes.contains(SwarmEvent.SCOPE))
        || (!types.isEmpty() && SWARM_TYPES.stream().noneMatch(types::contains));
  }

  private boolean matchesExactly(String name, String value) {
    List<String> values = filters.getOrDefault(name, List.of());
    return values.isEmpty() || values.contains(value);
  }

  private boolean matchesPrefix(String kind, SwarmEvent event) {
    List<String> values = filters.getOrDefault(kind, List.of());
    String name = event.attributes().getOrDefault("name", "");
    return values.isEmpty()
        || values.stream()
            .anyMatch(prefix -> event.id().startsWith(prefix) || name.startsWith(prefix));
  }

  private boolean hasLabels(Map<String, String> attributes) {
    return filters.getOrDefault("label", List.of()).stream()
        .allMatch(label -> hasLabel(attributes, label));
  }

  private static boolean hasLabel(Map<String, String> attributes, String label) {
    int equals = label.indexOf('=');
    if (equals < 0) {
      return attributes.containsKey(label);
    }
    return label.substring(equals + 1).equals(attributes.get(label.substring(0, equals)));
  }
}
