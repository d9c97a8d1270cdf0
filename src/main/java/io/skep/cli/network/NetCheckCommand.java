package io.skep.cli.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.Table;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code skep net check}: tests the network between nodes, and lists the faults. */
@Command(
    name = "check",
    description = {
      "Send test packets between nodes, tasks and published ports, and show which are lost.",
      "The exit code is 1 if a fault is found."
    })
final class NetCheckCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode response = apiClient.get("/skep/v1/networks/check");
      JsonNode faults = response.path("faults");
      JsonNode unchecked = response.path("unchecked");
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else if (faults.isEmpty() && unchecked.isEmpty()) {
        int nodes = response.path("nodes").asInt();
        out.println(
            nodes == 1
                ? "All is well on the only node."
                : "All is well between " + nodes + " nodes.");
      } else {
        if (faults.isEmpty()) {
          out.println("No fault was found, but not everything was checked.");
        }
        print(out, faults, unchecked);
      }
      out.flush();
      return faults.isEmpty() ? 0 : 1;
    }
  }

  private static void print(PrintWriter out, JsonNode faults, JsonNode unchecked) {
    Table table = new Table("FROM", "TO", "PROBLEM", "WHAT TO DO");
    for (JsonNode fault : Stream.concat(faults.valueStream(), unchecked.valueStream()).toList()) {
      table.add(
          fault.path("from").asText(),
          fault.path("to").asText("-"),
          fault.path("problem").asText(),
          fault.path("remedy").asText());
    }
    table.print(out);
  }
}
