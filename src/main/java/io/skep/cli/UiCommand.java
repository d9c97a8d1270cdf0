package io.skep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep ui}. */
@Command(
    name = "ui",
    description =
        "Print a sign-in link to the dashboard on this host's loopback address. The"
            + " link works once, within five minutes.")
final class UiCommand implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "the port to listen on, such as one forwarded by ssh -L; it stays open until the"
              + " daemon stops (default: any free port)")
  int port;

  @Override
  public void run() {
    try (ApiClient api = options.connect()) {
      JsonNode link =
          api.post("/skep/v1/ui/links", ApiClient.JSON.createObjectNode().put("port", port));
      options.print(spec, link, out -> out.println(link.path("url").asText()));
    }
  }
}
