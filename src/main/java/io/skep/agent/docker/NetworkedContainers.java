package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.docker.NetworkedReader.Details;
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

/** Lists and watches the engine's containers for the node's networking. Thread-safe. */
final class NetworkedContainers {
  private static final String EVENTS =
      "{\"event\":[\"start\",\"die\",\"destroy\",\"rename\",\"connect\",\"disconnect\"]}";

  private final EngineApi api;
  private final EngineNetworks networks;

  /** Those of containers in the swarm's networks, until an event of the container. */
  private final Map<String, Details> details = new ConcurrentHashMap<>();

  NetworkedContainers(EngineApi api, EngineNetworks networks) {
    this.api = api;
    this.networks = networks;
  }

  /** See {@link NetworkEngine#networked}. */
  List<NetworkedContainer> running() {
    List<JsonNode> all = networks.all();
    NetworkedReader reader = new NetworkedReader(all, OverlayNames.hasIpv6());
    QueryString query =
        all.stream().allMatch(network -> EngineNetworks.swarmId(network).isEmpty())
            ? QueryString.of("filters", EngineNetworks.filter("label", TaskLabels.CONTAINER))
            : QueryString.NONE;
    List<NetworkedContainer> found = new ArrayList<>();
    for (JsonNode each : api.get("/containers/json", query)) {
      if (reader.mayBeOurs(each)) {
        reader.read(each, details(each.path("Id").asText())).ifPresent(found::add);
      }
    }
    return found;
  }

  /** See {@link NetworkEngine#containers}. */
  Map<String, NetworkEngine.Listed> all() {
    Map<String, NetworkEngine.Listed> found = new HashMap<>();
    for (JsonNode each : api.get("/containers/json", QueryString.of("all", 1))) {
      NetworkEngine.Listed container = ContainerReader.named(each);
      found.put(container.id(), container);
      // An image that was committed from a container passes its label on; the oldest comes last.
      found.put(each.path("Labels").path(TaskLabels.CONTAINER).asText(""), container);
    }
    return found;
  }

  /** Its first process is 0 if it does not run any more. */
  private Details details(String container) {
    Details known = details.getOrDefault(container, Details.GONE);
    if (known.pid() == 0) {
      known =
          api.find("/containers/" + container + "/json")
              .map(NetworkedReader::details)
              .orElse(Details.GONE);
      details.put(container, known);
    }
    return known;
  }

  /** See {@link NetworkEngine#watchNetworks}. */
  void watch(Runnable changed) {
    try (Response response =
        api.stream(Method.GET, "/events", QueryString.of("filters", EVENTS), Map.of())) {
      details.clear();
      changed.run();
      MappingIterator<JsonNode> events = EngineApi.values(response);
      while (events.hasNextValue()) {
        JsonNode event = events.nextValue();
        details.remove(event.at("/Actor/ID").asText());
        details.remove(event.at("/Actor/Attributes/container").asText()); // of a network's event
        changed.run();
      }
    } catch (IOException e) {
      throw api.broken(e);
    }
    throw EngineException.unavailable("engine: the events end");
  }
}
