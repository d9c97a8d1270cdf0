package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Parses the engine's JSON descriptions of containers. */
final class ContainerReader {
  private static final String NEVER = "0001-01-01T00:00:00Z";

  private ContainerReader() {}

  /** Parses a response of {@code /containers/{id}/json}. */
  static ContainerView inspected(JsonNode json) {
    JsonNode state = json.path("State");
    JsonNode config = json.path("Config");
    return new ContainerView(
        json.path("Id").asText(),
        json.path("Name").asText().replaceFirst("^/", ""),
        labels(config.path("Labels")),
        phase(state.path("Status").asText()),
        !NEVER.equals(state.path("StartedAt").asText(NEVER)),
        health(state.path("Health").path("Status").asText("none")),
        state.path("Pid").asLong(),
        state.path("ExitCode").asLong(),
        state.path("Error").asText(),
        config.path("Tty").asBoolean(),
        ports(json.path("NetworkSettings").path("Ports")));
  }

  /** Parses one element of {@code /containers/json}. */
  static ContainerSummary listed(JsonNode json) {
    return new ContainerSummary(
        json.path("Id").asText(),
        labels(json.path("Labels")),
        phase(json.path("State").asText()) == Phase.RUNNING);
  }

  /** What the list of containers does not tell about one; see {@link NetworkedContainer}. */
  record Details(long pid, Map<String, String> links) {
    static final Details GONE = new Details(0, Map.of());
  }

  /** Parses the response of {@code /containers/ID/json}. */
  static Details details(JsonNode json) {
    Map<String, String> links = new TreeMap<>();
    for (Map.Entry<String, JsonNode> network : json.at("/NetworkSettings/Networks").properties()) {
      for (JsonNode link : network.getValue().path("Links")) {
        // NAME, NAME:ALIAS, or /NAME:/CONTAINER/ALIAS
        String text = link.asText().replaceFirst("^/", "");
        for (String suffix : List.of("", "." + network.getKey())) {
          links.put(
              (text.replaceFirst(".*[:/]", "") + suffix).toLowerCase(Locale.ROOT),
              text.replaceFirst(":.*", "") + suffix);
        }
      }
    }
    return new Details(inspected(json).pid(), links);
  }

  /**
   * Parses one element of {@code /containers/json} as a container in networks of the swarm.
   *
   * @param ids the ids of these networks in the swarm, by their names on the engine
   */
  static NetworkedContainer networked(JsonNode json, Details details, Map<String, String> ids) {
    Map<String, String> addresses = new TreeMap<>();
    Map<String, String> addresses6 = new TreeMap<>();
    Map<String, String> macs = new TreeMap<>();
    Set<String> all = new TreeSet<>();
    json.path("NetworkSettings")
        .path("Networks")
        .properties()
        .forEach(
            joined -> {
              String id = ids.get(joined.getKey());
              String ipv4 = joined.getValue().path("IPAddress").asText("");
              String ipv6 = joined.getValue().path("GlobalIPv6Address").asText("");
              Stream.of(ipv4, ipv6).filter(address -> !address.isEmpty()).forEach(all::add);
              if (id != null && !ipv4.isEmpty()) {
                addresses.put(id, ipv4);
                macs.put(ipv4, joined.getValue().path("MacAddress").asText(""));
              }
              if (id != null && !ipv6.isEmpty()) {
                addresses6.put(id, ipv6);
              }
            });
    JsonNode labels = json.path("Labels");
    String servers = labels.path(TaskLabels.NAME_SERVERS).asText("");
    return new NetworkedContainer(
        json.path("Id").asText(),
        json.path("Names").path(0).asText().replaceFirst("^/", ""),
        labels.path(TaskLabels.TASK_ID).asText(""),
        details.pid(),
        addresses,
        addresses6,
        macs,
        all,
        labels.has(TaskLabels.TASK_ID) || labels.has(TaskLabels.CONTAINER),
        servers.isEmpty() ? List.of() : List.of(servers.split(",")),
        details.links(),
        "");
  }

  /**
   * Parses one element of {@code /containers/json} for its name; links add names with two slashes.
   */
  static NetworkEngine.Listed named(JsonNode json) {
    String name =
        json.path("Names")
            .valueStream()
            .map(each -> each.asText().replaceFirst("^/", ""))
            .filter(each -> !each.contains("/"))
            .findFirst()
            .orElse("");
    return new NetworkEngine.Listed(
        json.path("Id").asText(), name, phase(json.path("State").asText()) == Phase.RUNNING);
  }

  private static Phase phase(String status) {
    return switch (status) {
      case "created" -> Phase.CREATED;
      case "running", "paused", "restarting" -> Phase.RUNNING;
      default -> Phase.ENDED;
    };
  }

  private static Health health(String status) {
    return switch (status) {
      case "starting" -> Health.STARTING;
      case "healthy" -> Health.HEALTHY;
      case "unhealthy" -> Health.UNHEALTHY;
      default -> Health.NONE;
    };
  }

  private static Map<String, String> labels(JsonNode object) {
    Map<String, String> labels = new TreeMap<>();
    object.properties().forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
    return labels;
  }

  private static List<PortConfig> ports(JsonNode byTarget) {
    List<PortConfig> ports = new ArrayList<>();
    byTarget
        .properties()
        .forEach(
            target -> {
              String[] parts = target.getKey().split("/", 2);
              long inside = Long.parseLong(parts[0]);
              String protocol = parts.length < 2 ? "tcp" : parts[1];
              for (JsonNode binding : target.getValue()) {
                long outside = binding.path("HostPort").asLong();
                ports.add(
                    new PortConfig(null, protocol, inside, outside, PublishMode.HOST.toString()));
              }
            });
    return ports;
  }
}
