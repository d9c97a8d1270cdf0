package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.ApprovalNote;
import io.skep.cli.output.Table;
import io.skep.model.json.PlainJson;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep rebalance}. */
@Command(
    name = "rebalance",
    description = "Move tasks to nodes that have fewer, using each service's update settings.")
public final class RebalanceCommand implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SERVICE",
      description =
          "the services to rebalance (default: all that write to no volume or bind mount)")
  List<String> services = new ArrayList<>();

  @Option(names = "--plan", description = "only show what would move")
  boolean plan;

  @Override
  public void run() {
    try (ApiClient api = options.stream()) {
      JsonNode result =
          api.post(
              "/skep/v1/rebalance?dryRun=" + plan,
              PlainJson.MAPPER.createObjectNode().putPOJO("services", services));
      options.print(
          spec,
          result,
          out -> {
            if (result.path("moves").isEmpty()) {
              out.println("Nothing to move.");
            } else {
              Table.of(result.path("moves"), "task", "from", "to").print(out);
            }
            result.path("warnings").forEach(warning -> out.println(warning.asText()));
            result
                .path("skipped")
                .forEachEntry((name, why) -> out.println(name + " stays: " + why.asText()));
            ApprovalNote.print(out, result);
          });
    }
  }
}
