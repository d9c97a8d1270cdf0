package io.skep.cli.subscription;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.ServerSentEvents;
import io.skep.cli.output.EventLine;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep subscription read}: prints events, and acknowledges those that were printed. */
@Command(
    name = "read",
    description = "Print the unacknowledged events of a subscription, and acknowledge them.")
final class SubscriptionReadCommand implements Callable<Integer> {
  private static final int ACK_BATCH_SIZE = 100;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(paramLabel = "NAME", description = "the name of the subscription")
  String name = "";

  @Option(
      names = {"-f", "--follow"},
      description = "keep running and print new events")
  boolean follow;

  @Option(
      names = "--peek",
      description = "do not acknowledge the events, so that they are printed again next time")
  boolean peek;

  @Spec private CommandSpec spec = CommandSpec.create();

  private String lastEventId = "";
  private int printedCount;

  @Override
  public Integer call() {
    String query = "?told=true" + (follow ? "&follow=true" : ""); // told adds summaries for people
    try (ApiClient apiClient = apiClientOptions.streamingClient();
        Response response = apiClient.open(SubscriptionCommand.path(name) + "/events" + query)) {
      lastEventId =
          ServerSentEvents.read(response.getBody(), (id, data) -> print(apiClient, id, data));
      acknowledge(apiClient);
      return 0;
    } catch (IOException e) {
      throw new CommandFailed("the event stream was interrupted: " + e.getMessage());
    }
  }

  private void print(ApiClient apiClient, String id, String data) {
    PrintWriter out = spec.commandLine().getOut();
    try {
      out.println(
          apiClientOptions.json
              ? data
              : EventLine.of(PlainJson.MAPPER.readTree(data).path("data")));
    } catch (JsonProcessingException e) {
      throw new CommandFailed("not an event: " + id + " " + data);
    }
    out.flush();
    lastEventId = id;
    printedCount++;
    if (follow || printedCount % ACK_BATCH_SIZE == 0) {
      acknowledge(apiClient);
    }
  }

  private void acknowledge(ApiClient apiClient) {
    if (!peek && !lastEventId.isEmpty()) {
      String path = SubscriptionCommand.path(name) + "/ack?index=" + lastEventId;
      apiClient.send(Request.Method.POST, path, "").close();
    }
  }
}
