package io.skep.api.exec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.EngineUpstream;
import io.skep.api.http.Filters;
import io.skep.api.http.Json;
import io.skep.api.proxy.EngineClient;
import io.skep.model.UrlText;
import io.skep.model.socket.HostContainer;
import io.skep.model.socket.HostTasks;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Reads containers from this host's Docker Engine. Methods block. If it does not respond, results
 * are empty, and the API client's own request then gets the error.
 */
public record LocalContainers(EngineUpstream engine) {
  public Optional<HostContainer> find(String nameOrId) {
    JsonNode found = read("/containers/" + UrlText.encode(nameOrId) + "/json");
    return found.has("Id")
        ? Optional.of(
            new HostContainer(
                found.path("Id").asText(),
                name(found.path("Name")),
                labels(found.at("/Config/Labels")),
                found.at("/State/Running").asBoolean(),
                parseTimeOrMax(found.path("Created").asText())))
        : Optional.empty();
  }

  /** Returns the labels of the volume or network at this path; none if it does not exist. */
  public Map<String, String> labelsAt(String path) {
    return labels(read(path).path("Labels"));
  }

  /** Returns the containers that have a label, given as {@code KEY} or {@code KEY=VALUE}. */
  public List<HostContainer> withLabel(String label) {
    return read("/containers/json?all=1&filters=" + Filters.encode(Map.of("label", List.of(label))))
        .valueStream()
        .map(LocalContainers::fromListEntry)
        .toList();
  }

  HostTasks tasks() {
    return new HostTasks(withLabel("com.docker.swarm.task"));
  }

  public static HostContainer fromListEntry(JsonNode entry) {
    return new HostContainer(
        entry.path("Id").asText(),
        name(entry.at("/Names/0")),
        labels(entry.path("Labels")),
        entry.path("State").asText().equals("running"),
        Instant.ofEpochSecond(entry.path("Created").asLong()));
  }

  private static String name(JsonNode name) {
    return name.asText().replaceFirst("^/", "");
  }

  private static Map<String, String> labels(JsonNode object) {
    Map<String, String> labels = new HashMap<>();
    object.forEachEntry((key, value) -> labels.put(key, value.asText()));
    return labels;
  }

  private static Instant parseTimeOrMax(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException unknown) {
      return Instant.MAX;
    }
  }

  private JsonNode read(String path) {
    try {
      EngineClient.Response answer =
          EngineClient.call(engine, "GET", path, ByteString.emptyByteString());
      return answer.head().status() == 200 ? Json.tree(answer.body()) : MissingNode.getInstance();
    } catch (ApiException | IOException noEngine) {
      return MissingNode.getInstance();
    }
  }
}
