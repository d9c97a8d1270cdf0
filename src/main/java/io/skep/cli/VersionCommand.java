package io.skep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.model.Release;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code skep version}: shows the versions of this command and of the daemon. */
@Command(name = "version", description = "Show the versions of this command and of the daemon.")
final class VersionCommand implements Callable<Integer> {

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    if (!apiClientOptions.json) {
      out.println("Client: skep " + Release.CURRENT.version());
      out.flush();
    }
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode server = apiClient.get("/version");
      if (apiClientOptions.json) {
        ObjectNode both =
            PlainJson.MAPPER.createObjectNode().put("Client", Release.CURRENT.version());
        out.println(both.set("Server", server).toPrettyString());
      } else {
        out.println("Server: " + server.path("Version").asText("unknown"));
        out.println("  API: " + server.path("ApiVersion").asText("unknown"));
        server.path("Components").forEach(part -> out.println("  " + component(part)));
      }
      out.flush();
      return 0;
    }
  }

  private static String component(JsonNode part) {
    return part.path("Name").asText() + ": " + part.path("Version").asText();
  }
}
