package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep move}: changes the address that this node advertises. */
@Command(
    name = "move",
    description = {
      "Change the address that this node advertises to the other nodes.",
      "Run the command on the node itself. Its containers keep running."
    })
public final class MoveCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(
      paramLabel = "ADDRESS",
      description = "an IP address of this host, or the name of a network interface")
  String address = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    String ask = ApiClient.JSON.createObjectNode().put("address", address).toString();
    try (ApiClient apiClient =
            ApiClient.at(apiClientOptions.uri(System.getenv()), System.getenv());
        Response moved = apiClient.send(Request.Method.POST, "/skep/v1/address", ask)) {
      JsonNode answer = ApiClient.JSON.readTree(moved.getBody());
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          apiClientOptions.json
              ? answer.toPrettyString()
              : "This node advertises " + answer.path("address").asText() + " now.");
      out.flush();
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
