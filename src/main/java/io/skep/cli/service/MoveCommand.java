package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep move}: changes this node's addresses, or gives it new addresses of managers. */
@Command(
    name = "move",
    description = {
      "Change this node's address, or tell it the new address of a manager.",
      "Run the command on the node itself. Its containers keep running."
    })
public final class MoveCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent(); // --dry-run, --yes and the prompt

  @Parameters(
      paramLabel = "ADDRESS",
      arity = "0..1",
      description =
          "the address to advertise: an IP address, which is fixed, or the name of a network"
              + " interface, whose address the node follows")
  String address = "";

  @Option(
      names = "--manager",
      paramLabel = "HOST[:PORT]",
      description = "the new address of a manager, for a node that reaches none; repeatable")
  List<String> managers = new ArrayList<>();

  @Option(
      names = "--data-path-addr",
      paramLabel = "ADDRESS",
      description = "the IP address or network interface for the traffic of containers")
  String dataPath = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    if (address.isEmpty() && dataPath.isEmpty() && managers.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "Missing required parameter: 'ADDRESS', or --manager or --data-path-addr");
    }
    if (!consent.confirm(action())) {
      return 0;
    }
    ObjectNode body =
        PlainJson.MAPPER
            .createObjectNode()
            .put("address", address)
            .put("dataPathAddress", dataPath);
    managers.forEach(body.putArray("managers")::add);
    String requestBody = body.toString();
    try (ApiClient apiClient = apiClientOptions.withoutFailover().connect();
        Response response = apiClient.send(Request.Method.POST, "/skep/v1/address", requestBody)) {
      JsonNode result = PlainJson.MAPPER.readTree(response.getBody());
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          apiClientOptions.json
              ? result.toPrettyString()
              : "This node advertises " + result.path("address").asText() + " now.");
      if (!apiClientOptions.json && !managers.isEmpty()) {
        out.println(
            "It looks for managers at "
                + String.join(", ", managers)
                + "; \"skep health\" shows whether it has found them.");
      }
      out.flush();
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String action() {
    List<String> parts = new ArrayList<>();
    if (!address.isEmpty()) {
      parts.add("advertise " + address);
    }
    if (!dataPath.isEmpty()) {
      parts.add("use " + dataPath + " for the traffic of containers");
    }
    if (!managers.isEmpty()) {
      parts.add("look for managers at " + String.join(", ", managers));
    }
    return "make this node " + String.join(" and ", parts);
  }
}
