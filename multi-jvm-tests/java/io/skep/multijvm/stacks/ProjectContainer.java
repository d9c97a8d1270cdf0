package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;

/**
 * A running container of a project, under Compose or under Skep.
 *
 * @param listed its entry in the engine's list
 */
record ProjectContainer(DockerCli engine, JsonNode listed) {

  String id() {
    return listed.path("Id").asText();
  }

  /** The name of its service, as in {@link Service#name}. */
  String service() {
    String composed =
        label("com.docker.compose.project") + "_" + label("com.docker.compose.service");
    return isTask() ? label("com.docker.swarm.service.name") : composed;
  }

  boolean isTask() {
    return !label("com.docker.swarm.service.name").isEmpty();
  }

  /** Whether it runs, and its health check has come to a verdict if it has one. */
  boolean isReady() {
    return listed.path("Status").asText().matches("Up [^(]*(\\((un)?healthy\\))?");
  }

  /** Runs a shell script in the container. */
  Ran run(String script) {
    return engine.run("exec", id(), "sh", "-c", script);
  }

  private String label(String name) {
    return listed.path("Labels").path(name).asText();
  }
}
