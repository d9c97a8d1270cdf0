package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.ApprovalNote;
import io.skep.cli.output.Table;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep rebalance}: evens out tasks over nodes. A script acts without confirmation. */
@Command(
    name = "rebalance",
    description = "Move tasks to nodes that have fewer, using each service's update settings.")
public final class RebalanceCommand implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SERVICE",
      description =
          "the services to rebalance (default: all that write to no volume or bind mount)")
  List<String> services = new ArrayList<>();

  @Option(names = "--plan", description = "the same as --dry-run")
  boolean plan;

  @Override
  public void run() {
    JsonNode body = PlainJson.MAPPER.createObjectNode().putPOJO("services", services);
    try (ApiClient api = options.streamingClient()) {
      if (!plan && consent.needsPreview(WhenScripted.ACTS)) {
        JsonNode moves = api.post("/skep/v1/rebalance?dryRun=true", body);
        print(consent.previewWriter(), moves);
        if (moves.path("moves").isEmpty()
            || !consent.isConfirmed("Move these tasks?", WhenScripted.ACTS)) {
          options.print(spec, moves, _ -> {});
          return;
        }
      }
      JsonNode result = api.post("/skep/v1/rebalance?dryRun=" + plan, body);
      options.print(spec, result, out -> print(out, result));
    }
  }

  private static void print(PrintWriter out, JsonNode result) {
    if (result.path("moves").isEmpty()) {
      out.println("Nothing to move.");
    } else {
      Table.of(result.path("moves"), "task", "from", "to").print(out);
    }
    result.path("warnings").forEach(warning -> out.println(warning.asText()));
    result
        .path("skipped")
        .forEachEntry((name, why) -> out.println(name + " stays: " + why.asText()));
    ApprovalNote.print(out, result); // if a second person must approve the change
  }
}
