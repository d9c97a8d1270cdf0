package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.Table;
import io.skep.model.json.PlainJson;
import java.util.Comparator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep ps}. */
@Command(
    name = "ps",
    description =
        "List the containers of tasks on all nodes, for docker exec, logs, cp and others.")
public final class PsCommand implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-a", "--all"},
      description = "include containers that are not running")
  boolean all;

  @Override
  public void run() {
    try (ApiClient api = options.connect()) {
      JsonNode rows = api.get("/skep/v1/overview").path("rows");
      ArrayNode shown = PlainJson.MAPPER.createArrayNode();
      rows.valueStream()
          .filter(
              row -> row.has("container") && (all || row.path("state").asText().equals("running")))
          .sorted(Comparator.comparing(row -> row.path("name").asText()))
          .forEach(shown::add);
      options.print(
          spec, shown, Table.of(shown, "container", "name", "image", "host", "state")::print);
    }
  }
}
