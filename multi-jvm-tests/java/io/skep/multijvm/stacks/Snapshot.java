package io.skep.multijvm.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The services of a swarm at rest, and their tasks; both by the service's name.
 *
 * @param services as the swarm describes them
 */
record Snapshot(Map<String, JsonNode> services, Map<String, List<Task>> tasks) {
  static final Snapshot EMPTY = new Snapshot(Map.of(), Map.of());
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Looks at the swarm and the engines.
   *
   * @throws AssertionError unless exactly the tasks run that the files ask for after this step
   */
  static Snapshot take(Site site, List<Service> wanted, Step step) {
    Map<String, String> hosts = new HashMap<>();
    for (JsonNode node : get(site.manager(), "/nodes")) {
      String name = node.at("/Description/Hostname").asText();
      assertThat(node.at("/Status/State").asText()).as(name).isEqualTo("ready");
      hosts.put(node.path("ID").asText(), name);
    }
    Map<String, JsonNode> services = new TreeMap<>();
    get(site.manager(), "/services")
        .forEach(each -> services.put(each.at("/Spec/Name").asText(), each));
    JsonNode all = get(site.manager(), "/tasks");
    Map<Service, List<JsonNode>> running = new LinkedHashMap<>();
    wanted.forEach(
        service -> running.put(service, running(service, services.get(service.name()), all, step)));

    Map<String, JsonNode> containers = containers(site);
    Map<String, List<Task>> tasks = new TreeMap<>();
    running.forEach(
        (service, described) -> {
          List<Task> its = new ArrayList<>();
          for (JsonNode task : described) {
            String host = hosts.get(task.path("NodeID").asText());
            assertThat(host).as("a host of " + service.name()).isIn(service.hostsAfter(step));
            JsonNode container =
                containers.remove(task.at("/Status/ContainerStatus/ContainerID").asText());
            assertThat(container).as("the container of %s on %s", service.name(), host).isNotNull();
            its.add(new Task(host, task, container));
          }
          tasks.put(service.name(), its);
        });
    assertThat(containers.values().stream().map(each -> each.path("Name")))
        .as("containers without a running task")
        .isEmpty();
    return new Snapshot(services, tasks);
  }

  private static List<JsonNode> running(
      Service service, JsonNode described, JsonNode all, Step step) {
    String environment = "/ContainerSpec/Env";
    List<JsonNode> its =
        all.valueStream()
            .filter(task -> task.path("ServiceID").equals(described.path("ID")))
            .toList();
    List<JsonNode> running =
        its.stream()
            .filter(task -> task.path("DesiredState").asText().equals("running"))
            .filter(task -> task.at("/Status/State").asText().equals("running"))
            .filter(
                task ->
                    task.at("/Spec" + environment)
                        .equals(described.at("/Spec/TaskTemplate" + environment)))
            .toList();
    assertThat(running.size())
        .as(
            () ->
                "current tasks of "
                    + service.name()
                    + " among "
                    + its.stream().map(task -> task.path("Status")).toList())
        .isEqualTo(service.tasksAfter(step));
    if (step == Step.UPDATE && service.isUpdated()) {
      assertThat(described.at("/UpdateStatus/State").asText())
          .as("the update of " + service.name())
          .isEqualTo("completed");
    }
    return running;
  }

  private static Map<String, JsonNode> containers(Site site) {
    Map<String, JsonNode> containers = new HashMap<>();
    for (String host : Site.HOSTS) {
      DockerCli engine = site.host(host).engine();
      for (JsonNode each : get(engine, "/containers/json")) {
        String id = each.path("Id").asText();
        containers.put(id, get(engine, "/containers/" + id + "/json"));
      }
    }
    return containers;
  }

  /** Reads from Docker's API, for a fraction of the processor time that its client takes. */
  static JsonNode get(DockerCli api, String path) {
    List<String> curl =
        List.of("curl", "-fsS", "--unix-socket", api.host().getPath(), "http://localhost" + path);
    try {
      return JSON.readTree(Ran.of(curl).orThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Task> of(Service service) {
    return tasks.getOrDefault(service.name(), List.of());
  }

  /** The {@link Task#life} of each task. */
  Set<String> lives() {
    return tasks.values().stream()
        .flatMap(List::stream)
        .map(Task::life)
        .collect(Collectors.toSet());
  }
}
