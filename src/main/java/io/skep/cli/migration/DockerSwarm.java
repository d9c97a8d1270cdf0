package io.skep.cli.migration;

import io.skep.cli.client.ApiClient;
import io.skep.migration.Inventory;
import io.skep.migration.ReturnPlan;
import io.skep.model.UrlText;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Controls Docker Swarm through a manager: stops all tasks for a migration, and after {@code skep
 * migrate back} restarts each task on the host that has its volumes.
 */
record DockerSwarm(ApiClient engine, Progress progress) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Pauses all nodes so that no task starts away from its volumes. Also works on Skep. */
  void pause() {
    setAvailability(node -> node.availability().equals("drain") ? "drain" : "pause");
  }

  /** Drains all nodes, so that each task is stopped with its own signal and grace period. */
  void stopTasks(Inventory saved) {
    setAvailability(_ -> "drain");
    Optional<String> remaining =
        progress.await(stopTimeout(saved), () -> pendingStops(saved, saved.services().keySet()));
    remaining.ifPresent(
        tasks -> progress.print("No longer waiting for " + tasks + "; their hosts will stop them"));
  }

  private static Duration stopTimeout(Inventory saved) {
    long grace =
        saved.services().values().stream()
            .flatMap(
                service ->
                    Optional.ofNullable(service.spec().taskTemplate())
                        .map(TaskSpec::containerSpec)
                        .map(ContainerSpec::stopGracePeriod)
                        .stream())
            .max(Long::compare)
            .orElse(0L);
    return Duration.ofNanos(grace).plusSeconds(30);
  }

  private Set<String> readyNodeIds() {
    return engine
        .get("/nodes")
        .valueStream()
        .filter(node -> node.at("/Status/State").asText().equals("ready"))
        .map(node -> node.path("ID").asText())
        .collect(Collectors.toSet());
  }

  /** Waits until the swarm has a leader, and these nodes are ready. */
  void awaitNodes(List<Inventory.Node> nodes) {
    progress.awaitOrFail(
        Progress.NO_TIMEOUT,
        () -> {
          boolean active =
              engine.get("/info").at("/Swarm/LocalNodeState").asText().equals("active");
          Set<String> ready = active ? readyNodeIds() : Set.of();
          List<String> absent =
              nodes.stream()
                  .filter(node -> !ready.contains(node.id()))
                  .map(Inventory.Node::hostname)
                  .toList();
          return absent.isEmpty()
              ? absent
              : List.of(
                  "Docker Swarm on "
                      + String.join(", ", absent)
                      + "; each host needs 'skep migrate back'");
        });
  }

  void restoreAvailability(Inventory saved) {
    setAvailability(node -> saved.node(node.id()).orElse(node).availability());
  }

  /**
   * Restarts the stopped tasks, and returns the plan. Services with volumes are scaled up in rounds
   * with one active node each, because Docker Swarm's scheduler ignores volumes. The saved {@code
   * doubts} are the slots whose data has an unknown location.
   */
  ReturnPlan restart(SavedSwarm saved) {
    Inventory beforeMigration = saved.inventory();
    Inventory current = SwarmReader.servicesAndNodes(engine);
    Set<String> ready = readyNodeIds();
    List<Inventory.Node> readyNodes =
        current.nodes().stream().filter(it -> ready.contains(it.id())).toList();
    ReturnPlan plan =
        ReturnPlan.of(
            beforeMigration, saved.importScope(), current.withNodes(readyNodes), saved.doubts());
    plan.replicas().keySet().forEach(service -> scale(beforeMigration, service, 0));
    plan.replicas().keySet().forEach(service -> removeTasks(beforeMigration, service));
    // Other services, whose restart policy would treat the migration's stop as final.
    SortedMap<String, Long> toReset = plan.servicesToReset(beforeMigration, current);
    toReset.keySet().forEach(service -> resetTasks(beforeMigration, service));
    toReset.keySet().removeIf(service -> isGlobal(beforeMigration, service));
    restoreAvailability(beforeMigration);
    scaleUp(beforeMigration, toReset, plan);
    if (plan.replicas().isEmpty()) {
      return plan;
    }
    Progress.sleep(Duration.ofSeconds(1)); // Lets the tasks without volumes spread over all nodes.
    for (ReturnPlan.Round round : plan.rounds()) {
      pause();
      SpecUpdates.update(
          engine, "/nodes/" + round.node(), spec -> spec.put("Availability", "active"));
      round.replicas().forEach((service, replicas) -> scale(beforeMigration, service, replicas));
      progress
          .await(
              TIMEOUT,
              () ->
                  unplacedServices(beforeMigration, round).stream()
                      .map(it -> "a node for " + it)
                      .toList())
          .ifPresent(
              _ ->
                  unplacedServices(beforeMigration, round)
                      .forEach(service -> postpone(beforeMigration, plan, service)));
    }
    restoreAvailability(beforeMigration);
    scaleUp(beforeMigration, plan.replicas(), plan);
    return plan;
  }

  /**
   * Clears a service's task history, so that its restart policy does not apply. The forced update,
   * while all nodes are drained, covers a global service and the tasks of a node that is down.
   */
  private void resetTasks(Inventory saved, String service) {
    SpecUpdates.update(
        engine,
        "/services/" + serviceId(saved, service),
        spec ->
            spec.withObject("/TaskTemplate")
                .put("ForceUpdate", spec.at("/TaskTemplate/ForceUpdate").asLong() + 1));
    if (!isGlobal(saved, service)) {
      removeTasks(saved, service);
    }
  }

  private static boolean isGlobal(Inventory saved, String service) {
    return Objects.requireNonNull(saved.services().get(service)).spec().isGlobal();
  }

  /** Scales services up, and notes in the plan those that Docker Swarm gives too few tasks. */
  private void scaleUp(Inventory saved, SortedMap<String, Long> replicas, ReturnPlan plan) {
    // Scale twice, so that the previous spec, which a rollback restores, also has all replicas.
    for (int update = 0; update < 2; update++) {
      replicas.forEach((service, count) -> scale(saved, service, count));
    }
    Supplier<List<String>> belowTarget =
        () -> {
          Map<String, List<Inventory.Task>> tasks = SwarmReader.tasks(engine);
          return replicas.keySet().stream()
              .filter(
                  service ->
                      tasks.getOrDefault(serviceId(saved, service), List.of()).stream()
                              .filter(task -> task.wanted() || task.started()) // wanted: should run
                              .map(Inventory.Task::slot)
                              .distinct()
                              .count()
                          < replicas.getOrDefault(service, 0L))
              .toList();
        };
    if (progress.await(TIMEOUT, belowTarget).isPresent()) {
      belowTarget
          .get()
          .forEach(
              service ->
                  plan.incomplete()
                      .put(service, "Docker Swarm has not started all of its replicas"));
    }
  }

  /**
   * Scales a service to 0 until all its tasks are removed, except on nodes that are down. Each
   * update removes only a slot's newest task, and a slot with an old task would count as filled.
   */
  private void removeTasks(Inventory saved, String service) {
    progress.awaitOrFail(
        TIMEOUT.plus(stopTimeout(saved)),
        () -> {
          scale(saved, service, 0);
          Set<String> ready = readyNodeIds();
          String filter =
              UrlText.encode("{\"service\":{\"" + serviceId(saved, service) + "\":true}}");
          return engine
              .get("/tasks?filters=" + filter)
              .valueStream()
              .filter(
                  task ->
                      !task.path("DesiredState").asText().equals("remove")
                          || ready.contains(task.path("NodeID").asText()))
              .map(task -> service + "." + task.path("Slot").asLong() + " to be removed")
              .distinct()
              .toList();
        });
  }

  private List<String> pendingStops(Inventory saved, Set<String> services) {
    Set<String> ready = readyNodeIds();
    Set<String> busy = new HashSet<>();
    engine.forEach(
        "/tasks",
        task -> {
          if (ready.contains(task.path("NodeID").asText())
              && task.at("/Status/State").asText().matches("starting|running")) {
            busy.add(task.path("ServiceID").asText());
          }
        });
    List<String> names =
        services.stream().filter(name -> busy.contains(serviceId(saved, name))).toList();
    return names.isEmpty() ? names : List.of(String.join(", ", names) + " to stop");
  }

  private List<String> unplacedServices(Inventory saved, ReturnPlan.Round round) {
    Map<String, List<Inventory.Task>> tasks = SwarmReader.tasks(engine);
    return round.replicas().entrySet().stream()
        .filter(
            each ->
                !isPlaced(
                    tasks.getOrDefault(serviceId(saved, each.getKey()), List.of()),
                    each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Removes a service's tasks, since a pending task would start elsewhere without its data. */
  private void postpone(Inventory saved, ReturnPlan plan, String service) {
    plan.postpone(service);
    removeTasks(saved, service);
  }

  private static boolean isPlaced(List<Inventory.Task> tasks, long lastSlot) {
    List<Inventory.Task> activeTasks = tasks.stream().filter(Inventory.Task::wanted).toList();
    return activeTasks.stream().anyMatch(task -> task.slot() == lastSlot)
        && activeTasks.stream().noneMatch(task -> task.node().isEmpty());
  }

  /** Also restores the label that names the hosts with the data; the next migration reads it. */
  private void scale(Inventory saved, String service, long replicas) {
    Optional<String> hosts =
        Objects.requireNonNull(saved.services().get(service)).spec().label(DataHosts.LABEL);
    SpecUpdates.update(
        engine,
        "/services/" + serviceId(saved, service),
        spec -> {
          spec.withObject("/Mode/Replicated").put("Replicas", replicas);
          if (spec.path("Labels").has(DataHosts.LABEL)) {
            hosts.ifPresent(value -> spec.withObject("/Labels").put(DataHosts.LABEL, value));
          }
        });
  }

  private static String serviceId(Inventory saved, String service) {
    return Objects.requireNonNull(saved.services().get(service)).id();
  }

  private void setAvailability(Function<Inventory.Node, String> desired) {
    for (Inventory.Node node : SwarmReader.nodes(engine)) {
      String availability = desired.apply(node);
      if (!availability.equals(node.availability())) {
        SpecUpdates.update(
            engine, "/nodes/" + node.id(), spec -> spec.put("Availability", availability));
      }
    }
  }
}
