package io.skep.bench;

import java.io.IOException;

/**
 * The services of {@link ScaleBench}. A tenth of the tasks is in stacks of two services with a
 * network of their own, and the first of those stacks publishes a port.
 */
final class ScaleLoad {
  /** The most replicas of the first service, which is updated, and of the others. */
  private static final int LARGE = 10_000;

  private static final int USUAL = 1_000;
  private static final int IN_A_STACK = 25;

  private int tasks;
  private int networked;

  /** How many tasks the services ask for. */
  int tasks() {
    return tasks;
  }

  /** Creates services until they ask for this many tasks. */
  void growTo(int count, UnixHttp api) throws IOException {
    int stacks = (count / 10 - networked) / (2 * IN_A_STACK);
    int plain = count - stacks * 2 * IN_A_STACK;
    while (tasks < plain) {
      create(api, Math.min(plain - tasks, tasks == 0 ? LARGE : USUAL), "", "");
    }
    for (int i = 0; i < stacks; i++) {
      String name = "n" + networked;
      api.send(
          "POST", "/networks/create", "{\"Name\":\"%s\",\"Driver\":\"overlay\"}".formatted(name));
      String network = "{\"Target\":\"%s\"}".formatted(name);
      create(
          api,
          IN_A_STACK,
          network,
          networked == 0 ? "{\"TargetPort\":80,\"PublishedPort\":80}" : "");
      create(api, IN_A_STACK, network, "");
      networked += 2 * IN_A_STACK;
    }
  }

  private void create(UnixHttp api, int replicas, String networks, String ports)
      throws IOException {
    api.send(
        "POST",
        "/services/create",
        """
        {"Name":"s%d","TaskTemplate":{"ContainerSpec":{"Image":"app:1"},"Networks":[%s]},
         "Mode":{"Replicated":{"Replicas":%d}},"UpdateConfig":{"Parallelism":1000},
         "EndpointSpec":{"Ports":[%s]}}
        """
            .formatted(tasks, networks, replicas, ports));
    tasks += replicas;
  }
}
