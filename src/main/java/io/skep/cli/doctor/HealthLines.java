package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Moment;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the response of {@code skep health}: the problems first, and the next step for the worst
 * one last. In the JSON, "parts" are this node's components, and "duties" the leader's control
 * loops.
 */
record HealthLines(PrintWriter out, ApiClient api) {
  private static final String OK = "ok";

  void print(JsonNode health, boolean all) {
    Map<Boolean, List<Map.Entry<String, JsonNode>>> parts =
        health
            .path("parts")
            .propertyStream()
            .collect(Collectors.partitioningBy(part -> part.getValue().asText().equals(OK)));
    List<Map.Entry<String, JsonNode>> broken = parts.getOrDefault(false, List.of());
    // At equal rank, nodes come first, because they are often why services fail.
    List<Map.Entry<String, JsonNode>> troubled =
        Stream.of("node", "service")
            .flatMap(
                kind -> health.path(kind + "s").valueStream().map(each -> Map.entry(kind, each)))
            .sorted(Comparator.comparingInt(each -> each.getValue().at("/health/rank").asInt()))
            .toList();
    broken.forEach(part -> line(part.getKey(), part.getValue().asText()));
    troubled.forEach(each -> line(each.getKey(), verdict(each.getValue())));
    if (broken.isEmpty()) {
      line(
          OK,
          !troubled.isEmpty()
              ? "The daemon and the engine of this node work."
              : "This node is healthy"
                  + (health.path("parts").has("leader")
                      ? ", and reports no fault of another node or of a service."
                      : "."));
    }
    health.path("warnings").forEach(each -> line("warning", each.asText()));
    // Scripts depend on these lines.
    parts.getOrDefault(true, List.of()).forEach(part -> line(part.getKey(), OK));
    health
        .path("duties")
        .valueStream()
        .filter(
            duty ->
                all
                    || !duty.path("state").asText().equals("running")
                    || duty.path("failures").asLong() > 0
                    || duty.has("detail"))
        .forEach(duty -> line("duty", duty(duty)));
    if (!broken.isEmpty()) {
      next(health, "skep doctor");
    } else if (!troubled.isEmpty()) {
      remedy(troubled.getFirst().getKey(), troubled.getFirst().getValue());
    }
  }

  /** Prints the next steps that {@code skep why} suggests for a node or service. */
  void remedy(String kind, JsonNode judged) {
    String name = judged.path("name").asText();
    String list = kind.equals("node") ? "docker node ls" : "docker service ps --no-trunc " + name;
    try {
      next(api.get("/skep/v1/why/" + kind + "/" + UrlText.encode(name) + "?told=true"), list);
    } catch (CommandFailed _) {
      out.println("Next: " + list); // Fall back to generic advice.
    }
  }

  private void next(JsonNode answer, String otherwise) {
    answer.path("next").forEach(command -> out.println("Next: " + command.asText()));
    if (answer.path("next").isEmpty()) {
      out.println("Next: " + otherwise);
    }
  }

  private void line(String label, String text) {
    out.printf("%-12s %s%n", label, Moment.inSentence(text));
  }

  static String verdict(JsonNode judged) {
    return "%s is %s: %s"
        .formatted(
            judged.path("name").asText(),
            judged.at("/health/state").asText(),
            judged.at("/health/reason").asText().replace('\n', ' '));
  }

  private static String duty(JsonNode duty) {
    long failures = duty.path("failures").asLong();
    return "%-14s %s%s%s"
        .formatted(
            duty.path("name").asText(),
            duty.path("state").asText(),
            failures == 0 ? "" : ", restarts: " + failures,
            duty.has("detail") ? " (" + duty.path("detail").asText() + ")" : "");
  }
}
