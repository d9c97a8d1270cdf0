package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep health}: shows whether this node works; the exit code is 1 if it does not. */
@Command(
    name = "health",
    description = {
      "Check the components that this node needs, and show how to fix unhealthy ones.",
      "On the leader, it also lists the duties of the leader.",
      "On a manager, it also lists the nodes and services that are failing or degraded, and the problems of cluster volumes.",
      "The exit code is 1 if a component is unhealthy. With SERVICE or --services, it shows only services, and the exit code is 1 if one is failing or degraded."
    })
public final class HealthCommand implements Callable<Integer> {
  private static final String OK = "ok";

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "SERVICE", description = "the names or IDs of services to judge")
  List<String> services = new ArrayList<>();

  @Option(names = "--services", description = "judge all services")
  boolean allServices;

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      if (allServices || !services.isEmpty()) {
        ServiceVerdicts verdicts = ServiceVerdicts.of(apiClient, services);
        apiClientOptions.print(spec, verdicts.services(), verdicts::print);
        return verdicts.haveTrouble() ? 1 : 0;
      }
      JsonNode health = apiClient.get("/skep/v1/health", "parts");
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(health.toPrettyString());
      } else {
        health
            .path("parts")
            .properties()
            .forEach(part -> out.printf("%-12s %s%n", part.getKey(), part.getValue().asText()));
        health.path("duties").forEach(duty -> out.printf("%-12s %s%n", "duty", line(duty)));
        health.path("nodes").forEach(each -> out.printf("%-12s %s%n", "node", verdict(each)));
        health.path("services").forEach(each -> out.printf("%-12s %s%n", "service", verdict(each)));
        health.path("warnings").forEach(each -> out.printf("%-12s %s%n", "warning", each.asText()));
      }
      out.flush();
      return health.path("status").asText().equals(OK) ? 0 : 1;
    }
  }

  private static String verdict(JsonNode judged) {
    return "%s is %s: %s"
        .formatted(
            judged.path("name").asText(),
            judged.at("/health/state").asText(),
            judged.at("/health/reason").asText().replace('\n', ' '));
  }

  private static String line(JsonNode duty) {
    long failures = duty.path("failures").asLong();
    return "%-14s %s%s%s"
        .formatted(
            duty.path("name").asText(),
            duty.path("state").asText(),
            failures == 0 ? "" : ", restarts: " + failures,
            duty.has("detail") ? " (" + duty.path("detail").asText() + ")" : "");
  }
}
