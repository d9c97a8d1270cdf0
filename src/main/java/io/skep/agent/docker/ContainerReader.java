package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Parses Docker Engine's JSON descriptions of containers. */
final class ContainerReader {
  private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

  private ContainerReader() {}

  /** Parses a response of {@code /containers/{id}/json}. */
  static ContainerView parseInspection(JsonNode json) {
    JsonNode state = json.path("State");
    JsonNode config = json.path("Config");
    return new ContainerView(
        json.path("Id").asText(),
        json.path("Name").asText().replaceFirst("^/", ""),
        config.path("Image").asText(),
        TaskLabels.withCurrentTask(json.path("Name"), config.path("Labels")),
        phase(state.path("Status").asText()),
        Optional.of(state.path("StartedAt").asText(ZERO_TIME))
            .filter(time -> !time.equals(ZERO_TIME))
            .map(Instant::parse)
            .orElse(null),
        health(state.path("Health").path("Status").asText("none")),
        state.path("Pid").asLong(),
        state.path("ExitCode").asLong(),
        state.path("Error").asText(),
        config.path("Tty").asBoolean(),
        ports(json.path("NetworkSettings").path("Ports")),
        json.at("/HostConfig/LogConfig/Type").asText(),
        failedCheckOutput(state.at("/Health/Log")),
        config.at("/Healthcheck/StartInterval").asLong() > 0);
  }

  /**
   * Returns the output of the failing health check; empty if the last check passed. If the last two
   * failed, uses the earlier, because the last may have failed only because the container exited.
   */
  private static String failedCheckOutput(JsonNode checks) {
    String output = "";
    for (int fromEnd = 1; fromEnd <= 2; fromEnd++) {
      JsonNode check = checks.path(checks.size() - fromEnd);
      if (check.path("ExitCode").asInt() == 0) {
        break;
      }
      output = check.path("Output").asText();
    }
    return output;
  }

  /** Parses one element of {@code /containers/json}. */
  static ContainerSummary parseSummary(JsonNode json) {
    return new ContainerSummary(
        json.path("Id").asText(),
        parseListed(json).name(),
        json.path("Image").asText(),
        labels(json),
        phase(json.path("State").asText()) == Phase.RUNNING,
        json.path("Mounts")
            .valueStream()
            .filter(mount -> mount.path("RW").asBoolean() && mount.hasNonNull("Name"))
            .map(mount -> mount.path("Name").asText())
            .collect(Collectors.toSet()));
  }

  /** Parses one element of {@code /containers/json}, skipping link names ({@code /a/b}). */
  static NetworkEngine.ListedContainer parseListed(JsonNode json) {
    String name =
        json.path("Names")
            .valueStream()
            .map(each -> each.asText().replaceFirst("^/", ""))
            .filter(each -> !each.contains("/"))
            .findFirst()
            .orElse("");
    return new NetworkEngine.ListedContainer(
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

  /** Returns a listed container's labels, with the ID of the task that uses it at present. */
  static Map<String, String> labels(JsonNode listed) {
    return TaskLabels.withCurrentTask(
        TextNode.valueOf(parseListed(listed).name()), listed.path("Labels"));
  }

  private static List<PortConfig> ports(JsonNode byTarget) {
    List<PortConfig> ports = new ArrayList<>();
    byTarget
        .properties()
        .forEach(
            target -> {
              String[] parts = target.getKey().split("/", 2);
              long containerPort = Long.parseLong(parts[0]);
              String protocol = parts.length < 2 ? "tcp" : parts[1];
              for (JsonNode binding : target.getValue()) {
                long hostPort = binding.path("HostPort").asLong();
                ports.add(
                    new PortConfig(
                        null, protocol, containerPort, hostPort, PublishMode.HOST.toString()));
              }
            });
    return ports;
  }
}
