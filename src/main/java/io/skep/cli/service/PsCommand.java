package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.Table;
import io.skep.model.json.PlainJson;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep ps}: lists the containers of tasks on all nodes. */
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
      JsonNode rows = api.get("/skep/v1/overview").path("rows"); // both tasks and nodes
      ArrayNode tasks = PlainJson.MAPPER.createArrayNode();
      rows.valueStream()
          .filter(
              row -> row.has("container") && (all || row.path("state").asText().equals("running")))
          .sorted(Comparator.comparing(row -> row.path("name").asText()))
          .forEach(tasks::add);
      options.print(
          spec,
          tasks,
          Table.of(withNodeStates(tasks, rows), "container", "name", "image", "host", "state")
              ::print);
    }
  }

  /** Marks tasks on nodes that are down, whose state is only the last one reported. */
  private static ArrayNode withNodeStates(ArrayNode tasks, JsonNode rows) {
    Set<JsonNode> down =
        rows.valueStream()
            .filter(row -> row.path("state").asText().equals("down"))
            .map(row -> row.path("id"))
            .collect(Collectors.toSet());
    ArrayNode marked = tasks.deepCopy();
    for (JsonNode task : marked) {
      if (down.contains(task.path("node")) && task instanceof ObjectNode row) {
        row.put("state", row.path("state").asText() + " (node down)");
      }
    }
    return marked;
  }
}
