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

/** Looks up the time of an event on a manager. */
final class EventTimeLookup {
  private EventTimeLookup() {}

  /** Throws {@link CommandFailed} if there is no event with this index. */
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
