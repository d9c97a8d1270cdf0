package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.NetworkEngine;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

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
        ports(json.path("NetworkSettings").path("Ports")),
        json.at("/HostConfig/LogConfig/Type").asText(),
        failedCheck(state.at("/Health/Log")),
        config.at("/Healthcheck/StartInterval").asLong() > 0);
  }

  /** Of two failed checks, the earlier: the last may have failed because the container ended. */
  private static String failedCheck(JsonNode checks) {
    String output = "";
    for (int back = 1; back <= 2; back++) {
      JsonNode check = checks.path(checks.size() - back);
      if (check.path("ExitCode").asInt() == 0) {
        break;
      }
      output = check.path("Output").asText();
    }
    return output;
  }

  /** Parses one element of {@code /containers/json}. */
  static ContainerSummary listed(JsonNode json) {
    return new ContainerSummary(
        json.path("Id").asText(),
        named(json).name(),
        json.path("Image").asText(),
        labels(json.path("Labels")),
        phase(json.path("State").asText()) == Phase.RUNNING,
        json.path("Mounts")
            .valueStream()
            .filter(mount -> mount.path("RW").asBoolean() && mount.hasNonNull("Name"))
            .map(mount -> mount.path("Name").asText())
            .collect(Collectors.toSet()));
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
