package io.skep.cli.audit;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.ServerSentEvents;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Asks a manager when an event happened. */
final class LoggedTimes {
  private LoggedTimes() {}

  /** Returns the time of an event; throws {@link CommandFailed} if there is no such event. */
  static Instant of(ApiClient apiClient, long index) throws IOException {
    List<String> found = new ArrayList<>();
    try (Response response =
        apiClient.open("/skep/v1/events?since=event:" + index + "&until=event:" + index)) {
      var _ = ServerSentEvents.read(response.getBody(), (id, data) -> found.add(data));
    }
    if (found.isEmpty()) {
      throw new CommandFailed("event " + index + " not found (expected: an index from 'skep log')");
    }
    return Instant.parse(PlainJson.MAPPER.readTree(found.getFirst()).path("time").asText());
  }
}
