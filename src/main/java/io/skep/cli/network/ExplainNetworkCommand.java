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

/** {@code skep explain network}: shows who uses the addresses of a network. */
@Command(
    name = "network",
    description = "Show the free addresses of a network and what uses the others.")
public final class ExplainNetworkCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(paramLabel = "NETWORK", description = "the network's name or an ID prefix")
  String network = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode response =
          apiClient.get("/skep/v1/networks/" + UrlText.encode(network) + "/explain");
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else {
        print(out, response);
      }
      out.flush();
      return 0;
    }
  }

  private static void print(PrintWriter out, JsonNode response) {
    for (JsonNode subnet : response.path("subnets")) {
      out.printf(
          "%s: %s, gateway %s, %d addresses free%n",
          response.path("name").asText(),
          subnet.path("subnet").asText(),
          subnet.path("gateway").asText(),
          subnet.path("free").asLong());
    }
    response.path("warnings").forEach(warning -> out.println("Warning: " + warning.asText()));
    Table table = new Table("ADDRESS", "USED BY");
    for (JsonNode user : response.path("users")) {
      table.add(user.path("address").asText(), user.path("user").asText());
    }
    table.print(out);
  }
}
