package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.docker.NetworkedContainerReader.Details;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Lists and watches the Docker Engine's containers for the node's networking. Thread-safe. */
final class NetworkedContainers {
  private static final String EVENT_FILTERS =
      "{\"event\":[\"start\",\"die\",\"destroy\",\"rename\",\"connect\",\"disconnect\"]}";

  private final EngineApi api;
  private final EngineNetworks networks;

  /** Inspection results by container ID, cached until the container's next event. */
  private final Map<String, Details> detailsCache = new ConcurrentHashMap<>();

  NetworkedContainers(EngineApi api, EngineNetworks networks) {
    this.api = api;
    this.networks = networks;
  }

  /** Lists the running containers that use the swarm's networks or this node's DNS server. */
  List<NetworkedContainer> running() {
    List<JsonNode> all = networks.all();
    NetworkedContainerReader reader = new NetworkedContainerReader(all, OverlayNames.hasIpv6());
    // Without swarm networks, only standalone containers with this label matter.
    QueryString query =
        all.stream().allMatch(network -> EngineNetworks.swarmId(network).isEmpty())
            ? QueryString.of("filters", EngineNetworks.filter("label", TaskLabels.STANDALONE_KEY))
            : QueryString.NONE;
    List<NetworkedContainer> found = new ArrayList<>();
    for (JsonNode each : api.get("/containers/json", query)) {
      if (reader.needsInspection(each)) {
        reader.read(each, details(each.path("Id").asText())).ifPresent(found::add);
      }
    }
    return found;
  }

  /** Lists all containers, keyed both by ID and by the label that identifies a standalone one. */
  Map<String, NetworkEngine.ListedContainer> all() {
    Map<String, NetworkEngine.ListedContainer> found = new HashMap<>();
    for (JsonNode each : api.get("/containers/json", QueryString.of("all", 1))) {
      NetworkEngine.ListedContainer container = ContainerReader.parseListed(each);
      found.put(container.id(), container);
      // "docker commit" copies the label. The oldest container is listed last and wins.
      found.put(each.path("Labels").path(TaskLabels.STANDALONE_KEY).asText(""), container);
    }
    return found;
  }

  /** Returns a container's details; the PID is 0 if it is no longer running. */
  private Details details(String container) {
    Details cached = detailsCache.getOrDefault(container, Details.GONE);
    if (cached.pid() == 0) {
      cached =
          api.find("/containers/" + container + "/json")
              .map(NetworkedContainerReader::parseDetails)
              .orElse(Details.GONE);
      detailsCache.put(container, cached);
    }
    return cached;
  }

  /** Runs the callback whenever a container starts, ends, or changes its name or networks. */
  void watch(Runnable onChange) {
    try (Response response =
        api.stream(Method.GET, "/events", QueryString.of("filters", EVENT_FILTERS), Map.of())) {
      detailsCache.clear();
      onChange.run();
      MappingIterator<JsonNode> events = EngineApi.values(response);
      while (events.hasNextValue()) {
        JsonNode event = events.nextValue();
        detailsCache.remove(event.at("/Actor/ID").asText());
        detailsCache.remove(
            event.at("/Actor/Attributes/container").asText()); // set in network events
        onChange.run();
      }
    } catch (IOException e) {
      throw api.connectionFailed(e);
    }
    throw EngineException.unavailable("engine: the event stream ended");
  }
}
