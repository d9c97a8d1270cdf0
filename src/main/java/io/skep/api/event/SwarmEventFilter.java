package io.skep.api.event;

import java.util.List;
import java.util.Map;

/** Selects swarm events with the same filter rules as the engine. */
record SwarmEventFilter(Map<String, List<String>> filters) {

  /** The filters that the engine matches against ID and name prefixes, for any type of event. */
  private static final List<String> NAMED =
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
    return exact("event", event.action())
        && exact("type", event.type())
        && exact("scope", SwarmEvent.SCOPE)
        && NAMED.stream().allMatch(kind -> byName(kind, event))
        && (exact("image", event.id()) || exact("image", ""))
        && hasLabels(event.attributes());
  }

  /** Whether the filter admits only swarm events, so that the engine has nothing to add. */
  boolean onlySwarm() {
    List<String> scopes = filters.getOrDefault("scope", List.of());
    return !scopes.isEmpty() && scopes.stream().allMatch(SwarmEvent.SCOPE::equals);
  }

  /** Whether the filter admits no swarm events, so that the swarm's state is not needed. */
  boolean neverSwarm() {
    List<String> scopes = filters.getOrDefault("scope", List.of());
    List<String> types = filters.getOrDefault("type", List.of());
    return (!scopes.isEmpty() && !scopes.contains(SwarmEvent.SCOPE))
        || (!types.isEmpty() && SWARM_TYPES.stream().noneMatch(types::contains));
  }

  private boolean exact(String name, String value) {
    List<String> wanted = filters.getOrDefault(name, List.of());
    return wanted.isEmpty() || wanted.contains(value);
  }

  private boolean byName(String kind, SwarmEvent event) {
    List<String> wanted = filters.getOrDefault(kind, List.of());
    String name = event.attributes().getOrDefault("name", "");
    return wanted.isEmpty()
        || wanted.stream()
            .anyMatch(start -> event.id().startsWith(start) || name.startsWith(start));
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
