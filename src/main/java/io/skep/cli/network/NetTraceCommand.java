package io.skep.cli.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.output.Table;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep net trace}: follows a connection hop by hop, and shows where it breaks. */
@Command(
    name = "trace",
    description = {
      "Follow a connection hop by hop, checking the managers' state and each node's kernel.",
      "The exit code is 1 if the connection would not arrive."
    })
final class NetTraceCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description = "a task (web.1), a service, a container, or 'outside'")
  String from = "";

  @Parameters(
      index = "1",
      paramLabel = "TO",
      description = "a service, a task, a container, or a published port (:8080, :53/udp)")
  String to = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode response =
          apiClient.get(
              "/skep/v1/networks/trace?from=" + UrlText.encode(from) + "&to=" + UrlText.encode(to));
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else {
        print(out, response.path("steps"));
      }
      out.flush();
      return response.path("works").asBoolean() ? 0 : 1;
    }
  }

  private static void print(PrintWriter out, JsonNode steps) {
    Table table = new Table("", "NODE", "WHAT");
    for (JsonNode step : steps) {
      table.add(
          step.path("works").asBoolean() ? "ok" : "BROKEN",
          step.path("node").asText("-"),
          step.path("text").asText());
    }
    table.print(out);
  }
}
