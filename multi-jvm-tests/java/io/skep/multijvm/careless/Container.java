package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A running container of PostgreSQL.
 *
 * @param task the ID of its task; empty for a plain container
 * @param volume the name of the volume with its data directory
 */
record Container(Host host, String id, String name, String task, String team, String volume) {

  /** Reads an entry of the engine's list of containers. */
  static Container of(Host host, JsonNode json) {
    JsonNode labels = json.path("Labels");
    return new Container(
        host,
        json.path("Id").asText(),
        json.at("/Names/0").asText(),
        labels.path("com.docker.swarm.task.id").asText(),
        labels.path("team").asText(),
        String.join(",", json.path("Mounts").findValuesAsText("Name")));
  }

  boolean isTask() {
    return !task.isEmpty();
  }
}
