package io.skep.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Turns the whole output of {@code docker inspect} into facts of the form {@code KIND.PATH=VALUE},
 * without what differs between two runs of one tool: IDs, times and addresses that nobody chose.
 */
final class InspectFacts {
  /** Lists in which the order has a meaning. */
  private static final Set<String> ORDERED =
      Set.of("Args", "Cmd", "Entrypoint", "Test", "Dns", "DnsSearch");

  /** Fields that depend on the moment: the health checks that run, and those that have run. */
  private static final Set<String> TRANSIENT =
      Set.of("container.ExecIDs", "container.State.Health.Log");

  /** The fields by which an entry of a list is known. */
  private static final List<String> NAMING =
      List.of("Destination", "Target", "PathInContainer", "Name");

  /** The files fix addresses only in 172.31.0.0/16 and fd00::/16, and name 10.9.9.9. */
  private static final List<Map.Entry<String, String>> VARYING =
      List.of(
          Map.entry("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-][\\d:]+)", "<time>"),
          Map.entry("\\b([0-9a-f]{64}|[0-9a-f]{12}|[0-9a-z]{25})\\b", "<id>"),
          Map.entry("\\b([0-9a-f]{2}:){5}[0-9a-f]{2}\\b", "<mac>"),
          Map.entry(
              "\\b(?!172\\.31\\.|10\\.9\\.9\\.9|127\\.|0\\.)\\d+(\\.\\d+){3}\\b", "<address>"),
          Map.entry("(?<=\\.Pid=)[1-9]\\d*", "<pid>"));

  private InspectFacts() {}

  /**
   * Returns the facts of one object.
   *
   * @param names replaces the IDs of containers, so that it shows which one another refers to
   */
  static Set<String> of(String kind, JsonNode inspected, Map<String, String> names) {
    Set<String> raw = new TreeSet<>();
    collect(kind, inspected, raw);
    Set<String> facts = new TreeSet<>();
    for (String fact : raw) {
      for (Map.Entry<String, String> name : names.entrySet()) {
        fact = fact.replace(name.getKey(), "<" + name.getValue() + ">");
      }
      for (Map.Entry<String, String> varying : VARYING) {
        fact = fact.replaceAll(varying.getKey(), varying.getValue());
      }
      facts.add(fact);
    }
    // Engine 20.10 has another word for the default network, and lacks the field EnableIPv4.
    if (facts.remove("container.HostConfig.NetworkMode=default")) {
      facts.add("container.HostConfig.NetworkMode=bridge");
    }
    facts.remove("network.EnableIPv4=true");
    return facts;
  }

  /** Null, an empty text and an empty list or object all mean that a field is not set. */
  private static void collect(String path, JsonNode json, Set<String> facts) {
    String field = path.substring(path.lastIndexOf('.') + 1);
    if (TRANSIENT.contains(path)) {
      return;
    }
    if (json.isObject()) {
      json.forEachEntry(
          (key, value) -> {
            if (field.matches("ExposedPorts|Volumes|Labels|Tmpfs") && value.isEmpty()) {
              facts.add(path + "." + key + "=" + value.asText());
            } else {
              collect(path + "." + key, value, facts);
            }
          });
    } else if (json.isArray() && !(ORDERED.contains(field) && !json.isEmpty())) {
      json.forEach(item -> collect(path + name(item), item, facts));
    } else if (json.isArray()) {
      facts.add(path + "=" + json);
    } else if (!json.isNull() && !json.asText().isEmpty()) {
      facts.add(path + "=" + json.asText());
    }
  }

  private static String name(JsonNode item) {
    return NAMING.stream()
        .filter(item::has)
        .map(key -> "[" + item.get(key).asText() + "]")
        .findFirst()
        .orElse("");
  }
}
