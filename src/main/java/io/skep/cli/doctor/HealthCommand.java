package io.skep.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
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
      "The worst fault comes first, and the command to run next comes last.",
      "On a manager, it also lists the nodes and services that are failing or degraded, and the problems of cluster volumes.",
      "The exit code is 1 if a component is unhealthy. With SERVICE or --services, it shows only services, and the exit code is 1 if one is failing or degraded."
    })
public final class HealthCommand implements Callable<Integer> {
  private static final String OK = "ok";

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "SERVICE", description = "the names or IDs of services to check")
  List<String> services = new ArrayList<>();

  @Option(names = "--services", description = "check all services")
  boolean allServices;

  @Option(names = "--all", description = "also list the leader's control loops that are healthy")
  boolean all;

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      if (allServices || !services.isEmpty()) {
        ServiceHealthReport report = ServiceHealthReport.of(apiClient, services);
        apiClientOptions.print(
            spec, report.services(), out -> report.print(out, apiClient, services.size() == 1));
        return report.hasUnhealthy() ? 1 : 0;
      }
      // Accepts any HTTP status if the body has "parts", the components.
      JsonNode health = apiClient.get("/skep/v1/health", "parts");
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(health.toPrettyString());
      } else {
        new HealthPrinter(out, apiClient).print(health, all);
      }
      out.flush();
      return health.path("status").asText().equals(OK) ? 0 : 1;
    } catch (CommandFailed e) {
      String message = String.valueOf(e.getMessage());
      throw message.contains("lacks read:swarm")
          ? new CommandFailed(
              message + "; for your own services, run: skep health --services", e.status())
          : NoLeaderHint.addTo(e);
    }
  }
}
