package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the response of {@code skep health}: the problems first, and the next step for the worst
 * one last. In the JSON, "parts" are this node's components, "duties" the leader's control loops,
 * and a lower "rank" is a worse state.
 */
record HealthPrinter(PrintWriter out, ApiClient api) {
  private static final String OK = "ok";

  void print(JsonNode health, boolean allLoops) {
    Map<Boolean, List<Map.Entry<String, JsonNode>>> components =
        health
            .path("parts")
            .propertyStream()
            .collect(Collectors.partitioningBy(part -> part.getValue().asText().equals(OK)));
    List<Map.Entry<String, JsonNode>> unhealthyComponents =
        components.getOrDefault(false, List.of());
    // At equal rank, nodes come first, because they are often why services fail.
    List<Map.Entry<String, JsonNode>> unhealthyObjects =
        Stream.of("node", "service")
            .flatMap(
                kind -> health.path(kind + "s").valueStream().map(each -> Map.entry(kind, each)))
            .sorted(Comparator.comparingInt(each -> each.getValue().at("/health/rank").asInt()))
            .toList();
    unhealthyComponents.forEach(part -> printLine(part.getKey(), part.getValue().asText()));
    unhealthyObjects.forEach(each -> printLine(each.getKey(), describeHealth(each.getValue())));
    if (unhealthyComponents.isEmpty()) {
      printLine(
          OK,
          !unhealthyObjects.isEmpty()
              ? "The daemon and the engine of this node work."
              : "This node is healthy"
                  + (health.path("parts").has("leader")
                      ? ", and reports no fault of another node or of a service."
                      : "."));
    }
    health.path("warnings").forEach(each -> printLine("warning", each.asText()));
    // Always printed, because scripts parse the lines of the healthy components.
    components.getOrDefault(true, List.of()).forEach(part -> printLine(part.getKey(), OK));
    health
        .path("duties")
        .valueStream()
        .filter(
            loop ->
                allLoops
                    || !loop.path("state").asText().equals("running")
                    || loop.path("failures").asLong() > 0
                    || loop.has("detail"))
        .forEach(loop -> printLine("duty", describeLoop(loop)));
    if (!unhealthyComponents.isEmpty()) {
      printNext(health, "skep doctor");
    } else if (!unhealthyObjects.isEmpty()) {
      printNextSteps(unhealthyObjects.getFirst().getKey(), unhealthyObjects.getFirst().getValue());
    }
  }

  /** Prints the next steps that {@code skep why} suggests for a node or service. */
  void printNextSteps(String kind, JsonNode object) {
    String name = object.path("name").asText();
    String listCommand =
        kind.equals("node") ? "docker node ls" : "docker service ps --no-trunc " + name;
    try {
      printNext(
          // told=true selects the explanation that is worded for users.
          api.get("/skep/v1/why/" + kind + "/" + UrlText.encode(name) + "?told=true"), listCommand);
    } catch (CommandFailed _) {
      out.println("Next: " + listCommand);
    }
  }

  private void printNext(JsonNode response, String fallback) {
    response.path("next").forEach(command -> out.println("Next: " + command.asText()));
    if (response.path("next").isEmpty()) {
      out.println("Next: " + fallback);
    }
  }

  private void printLine(String label, String text) {
    out.printf("%-12s %s%n", label, TimeText.localizeTimes(text));
  }

  static String describeHealth(JsonNode object) {
    return "%s is %s: %s"
        .formatted(
            object.path("name").asText(),
            object.at("/health/state").asText(),
            object.at("/health/reason").asText().replace('\n', ' '));
  }

  private static String describeLoop(JsonNode loop) {
    long failures = loop.path("failures").asLong();
    return "%-14s %s%s%s"
        .formatted(
            loop.path("name").asText(),
            loop.path("state").asText(),
            failures == 0 ? "" : ", restarts: " + failures,
            loop.has("detail") ? " (" + loop.path("detail").asText() + ")" : "");
  }
}
