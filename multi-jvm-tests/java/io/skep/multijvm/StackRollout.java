package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A stack of 20 services is deployed with {@code docker stack deploy}, changed and removed.
 *
 * @param deployed the seconds until all its tasks run
 * @param updated the seconds until all tasks of the changed stack run
 */
record StackRollout(double deployed, double updated) {
  private static final int SERVICES = 20;

  static StackRollout measure(Swarm swarm, String name) throws IOException {
    StackRollout rollout =
        new StackRollout(deploy(swarm, name, SERVICES, 1, 1), deploy(swarm, name, SERVICES, 1, 2));
    Member leader = swarm.leader();
    swarm.docker(leader).ok("stack", "rm", name);
    awaitNoContainers(swarm);
    return rollout;
  }

  static void awaitNoContainers(Swarm swarm) {
    awaitRunning(swarm.api(swarm.leader()), 0, "");
    await()
        .until(
            () ->
                swarm.members().stream()
                    .allMatch(member -> member.host().docker().ok("ps", "-aq").isEmpty()));
  }

  /** Deploys a release of a stack; returns the seconds until all its tasks run. */
  static double deploy(Swarm swarm, String name, int services, int replicas, int release)
      throws IOException {
    Member leader = swarm.leader();
    String variable = "RELEASE=" + release;
    String service =
        "{image: busybox, command: sleep 1000, stop_signal: KILL, environment: [%s], deploy: {replicas: %d}}"
            .formatted(variable, replicas);
    String yaml =
        IntStream.range(0, services)
            .mapToObj(number -> "  s%d: %s\n".formatted(number, service))
            .collect(Collectors.joining("", "version: '3.8'\nservices:\n", ""));
    Path file = Files.writeString(leader.host().folder().resolve("stack.yml"), yaml);
    long begun = System.nanoTime();
    swarm
        .docker(leader)
        .ok("stack", "deploy", "--resolve-image=never", "-c", file.toString(), name);
    awaitRunning(swarm.api(leader), services * replicas, variable);
    return (System.nanoTime() - begun) / 1e9;
  }

  /** Waits until exactly this many tasks run whose first variable contains the text. */
  static void awaitRunning(Api api, int count, String variable) {
    await()
        .until(
            () ->
                api.get("/tasks")
                        .ok()
                        .valueStream()
                        .filter(task -> task.at("/Status/State").asText().equals("running"))
                        .map(task -> task.at("/Spec/ContainerSpec/Env/0").asText())
                        .filter(first -> first.contains(variable))
                        .count()
                    == count);
  }
}
