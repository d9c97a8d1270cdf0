package io.skep.cli.whatif;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.cli.client.ServerSentEvents;
import io.skep.cli.client.SpecFile;
import io.skep.cli.output.ProgressLine;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep what-if}: replays a period of the swarm's history with other nodes or specs. */
@Command(
    name = "what-if",
    description = {
      "Replay a past period with other nodes or specs, and show what would have been"
          + " different.",
      "The swarm is not changed. With no other nodes or specs, show where the replay"
          + " differs from what happened."
    })
public final class WhatIfCommand implements Callable<Integer> {
  private static final String FROM_HELP = "the start: " + PastMoment.FORMATS_HELP;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Option(names = "--from", paramLabel = "WHEN", required = true, description = FROM_HELP)
  String from = "";

  @Option(
      names = "--to",
      paramLabel = "WHEN",
      description = "the end, in the same forms (default: now)")
  @Nullable String to;

  @Option(
      names = "--without-node",
      paramLabel = "NODE",
      split = ",",
      description = "leave out these nodes, by name or ID")
  List<String> removedNodes = List.of();

  @Option(
      names = "--add-nodes",
      paramLabel = "SIZE",
      split = ",",
      description = "add nodes; 3:4cpu:8g adds three with 4 CPUs and 8 GiB each")
  List<String> addedSizes = List.of();

  @Option(
      names = "--spec",
      paramLabel = "SERVICE=FILE",
      description = "replace the spec of a service by a file in the JSON format of Docker's API")
  Map<String, Path> specs = Map.of();

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  @Override
  public Integer call() {
    JsonNode report = fetchReport(buildRequest());
    PrintWriter out = spec.commandLine().getOut();
    if (apiClientOptions.json) {
      out.println(report.toPrettyString());
    } else {
      WhatIfText.print(out, report);
    }
    out.flush();
    return 0;
  }

  private ObjectNode buildRequest() {
    ObjectNode request = PlainJson.MAPPER.createObjectNode();
    request.put("from", PastMoment.startOf(from, clock));
    if (to != null) {
      request.put("to", PastMoment.endOf(to, clock));
    }
    removedNodes.forEach(request.putArray("withoutNodes")::add);
    ArrayNode nodes = request.putArray("addNodes");
    for (String size : addedSizes) {
      nodes.add(PlainJson.MAPPER.<JsonNode>valueToTree(NodeSize.parse(size)));
    }
    ObjectNode specsJson = request.putObject("specs");
    specs.forEach(
        (service, file) ->
            specsJson.set(service, SpecFile.read(file, spec.commandLine().getErr())));
    return request;
  }

  private JsonNode fetchReport(ObjectNode request) {
    AtomicReference<@Nullable JsonNode> report = new AtomicReference<>();
    try (ApiClient apiClient = apiClientOptions.streamingClient();
        ProgressLine line = new ProgressLine(spec.commandLine().getErr());
        Response response =
            apiClient.send(Request.Method.POST, "/skep/v1/what-if", request.toString())) {
      ServerSentEvents.read(
          response.getBody(),
          (id, data) -> {
            JsonNode event = ServerSentEvents.json(data);
            if (event.has("error")) {
              throw new CommandFailed(event.path("error").asText());
            }
            line.show("replayed", event.path("percent").asInt());
            report.set(event.get("report"));
          });
    } catch (IOException e) {
      throw new CommandFailed("the answer broke off: " + e.getMessage());
    }
    JsonNode found = report.get();
    if (found == null) {
      throw new CommandFailed("the answer broke off: it has no report");
    }
    return found;
  }
}
