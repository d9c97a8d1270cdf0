package io.skep.multijvm;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A network, a secret and a config, by their ids, for services like those of a stack. */
record StackParts(String network, String secret, String config) {
  static StackParts create(Api api) throws IOException {
    String payload = "{\"Name\":\"part\",\"Data\":\"eA==\"}";
    String network =
        """
      {"Name":"part","Driver":"overlay","IPAM":{"Config":[{"Subnet":"10.64.0.0/16"}]}}""";
    return new StackParts(
        api.send("POST", "/networks/create", network).ok().path("Id").asText(),
        api.send("POST", "/secrets/create", payload).ok().path("ID").asText(),
        api.send("POST", "/configs/create", payload).ok().path("ID").asText());
  }

  /** Adds all three to a service, and a published port that no other number gets. */
  void addTo(ObjectNode service, int number) {
    service.withArray("/TaskTemplate/Networks").addObject().put("Target", network);
    service
        .withArray("/EndpointSpec/Ports")
        .addObject()
        .put("Protocol", "tcp")
        .put("TargetPort", 80)
        .put("PublishedPort", 20_000 + number);
    Map.of("Secret", secret, "Config", config)
        .forEach(
            (kind, id) ->
                service
                    .withArray("/TaskTemplate/ContainerSpec/" + kind + "s")
                    .addObject()
                    .put(kind + "ID", id)
                    .put(kind + "Name", "part")
                    .putObject("File")
                    .put("Name", "part")
                    .put("UID", "0")
                    .put("GID", "0")
                    .put("Mode", 256));
  }

  /** Deploys 20 services with {@code docker stack deploy}; returns the seconds until all run. */
  static double deploy(Swarm swarm, String name) throws IOException {
    Member leader = swarm.leader();
    int services = 20;
    String yaml =
        IntStream.range(0, services)
            .mapToObj(
                "  s%d: {image: busybox, command: sleep 1000, stop_signal: KILL}\n"::formatted)
            .collect(Collectors.joining("", "version: '3.8'\nservices:\n", ""));
    Path file = Files.writeString(leader.host().folder().resolve("stack.yml"), yaml);
    long begun = System.nanoTime();
    swarm
        .docker(leader)
        .ok("stack", "deploy", "--resolve-image=never", "-c", file.toString(), name);
    awaitRunning(swarm.api(leader), services);
    double seconds = (System.nanoTime() - begun) / 1e9;
    swarm.docker(leader).ok("stack", "rm", name);
    awaitRunning(swarm.api(leader), 0);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                swarm.members().stream()
                    .allMatch(member -> member.host().docker().ok("ps", "-q").isEmpty()));
    return seconds;
  }

  private static void awaitRunning(Api api, int count) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () ->
                api.get("/tasks")
                        .ok()
                        .valueStream()
                        .filter(task -> task.at("/Status/State").asText().equals("running"))
                        .count()
                    == count);
  }
}
