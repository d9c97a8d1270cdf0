package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * What a manager and the engines show of the service at one moment.
 *
 * @param service missing if the service does not exist
 * @param tasks those that are meant to run
 * @param containers the running databases on all hosts
 * @param defaultPolicy the swarm's policy for services without a label
 */
record Status(
    JsonNode service,
    List<JsonNode> tasks,
    List<JsonNode> nodes,
    List<Container> containers,
    String defaultPolicy) {

  static final Status NO_SWARM =
      new Status(MissingNode.getInstance(), List.of(), List.of(), List.of(), "");

  /** Asks Skep, or at the engine's socket Docker Swarm. */
  static Status read(Swarm swarm, Socket socket) {
    Host manager = swarm.manager();
    return new Status(
        manager.get(socket, "/services").path(0),
        manager
            .get(socket, "/tasks")
            .valueStream()
            .filter(task -> task.path("DesiredState").asText().matches("running|ready"))
            .toList(),
        manager.get(socket, "/nodes").valueStream().toList(),
        swarm.databases(),
        defaultPolicy(manager, socket));
  }

  private static String defaultPolicy(Host manager, Socket socket) {
    try {
      var answer = manager.api(socket).get("/skep/v1/data");
      // Docker Swarm and releases before 0.5.0 lack the route.
      return answer.status() == 404 ? "" : answer.ok().path("defaultPolicy").asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean hasDataCommands() {
    return !defaultPolicy.isEmpty();
  }

  boolean exists() {
    return !service.isMissingNode();
  }

  boolean hasReplica() {
    return service.at("/Spec/Mode/Replicated/Replicas").asInt() > 0;
  }

  boolean isPinned() {
    return !service.at("/Spec/TaskTemplate/Placement/Constraints").isEmpty();
  }

  /** Returns the policy that the manual promises for the service. */
  String policy() {
    JsonNode labels = service.at("/Spec/Labels");
    String variables = service.at("/Spec/TaskTemplate/ContainerSpec/Env").toString();
    boolean waits =
        labels.has("io.skep.data.on") || variables.contains(StackFile.READ_AS + "=compose");
    return labels.path(StackFile.POLICY_LABEL).asText(waits ? "never" : defaultPolicy);
  }

  List<Container> taskContainers() {
    return containers.stream().filter(Container::isTask).toList();
  }

  List<Container> plainContainers() {
    return containers.stream().filter(container -> !container.isTask()).toList();
  }

  /** Returns the container of a task that the manager shows as running. */
  Optional<Container> running() {
    return containers.stream()
        .filter(container -> tasks.stream().anyMatch(task -> runsIn(task, container)))
        .findFirst();
  }

  private static boolean runsIn(JsonNode task, Container container) {
    return task.path("ID").asText().equals(container.task())
        && task.at("/Status/State").asText().equals("running");
  }

  /** Returns whether the slot has one task, which has the service's current spec. */
  boolean isUpToDate() {
    JsonNode wanted = service.at("/Spec/TaskTemplate");
    return tasks.size() == 1
        && List.of("/ForceUpdate", "/ContainerSpec/Env").stream()
            .allMatch(it -> tasks.getFirst().path("Spec").at(it).equals(wanted.at(it)));
  }

  /** Returns the reason that a task gives for not starting, as {@code docker service ps} shows. */
  Optional<String> reasonToWait() {
    return tasks.stream()
        .filter(task -> !task.at("/Status/State").asText().matches("running|failed|rejected"))
        .map(task -> task.at("/Status/Err").asText())
        .filter(error -> !error.isEmpty())
        .findFirst();
  }

  boolean isActive(Host host) {
    return nodes.stream()
        .filter(node -> node.at("/Description/Hostname").asText().equals(host.name()))
        .allMatch(node -> node.at("/Spec/Availability").asText().equals("active"));
  }

  /** Describes the state in a few words. */
  String summary() {
    if (!hasReplica()) {
      return exists() ? "scaled to 0" : "no service";
    }
    return running()
        .map(container -> "runs on " + container.host())
        .or(this::reasonToWait)
        .orElse("does not run");
  }
}
