package io.skep.migration;

import io.skep.model.constraint.Constraint;
import io.skep.model.spec.Placement;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans how to restart each slot (replica) on the host with its data when a migration to Skep is
 * undone. Docker Swarm's scheduler ignores volumes, so services with data are scaled to 0, and then
 * up slot by slot while only that slot's node is active.
 *
 * @param replicas the final replica count of each of these services
 * @param incomplete by service, why it gets fewer replicas than it had
 * @param postponed the incomplete services that a later run can start once their hosts are usable
 */
public record ReturnPlan(
    SortedMap<String, Long> replicas,
    List<Round> rounds,
    SortedMap<String, String> incomplete,
    Set<String> postponed) {

  /** One step: services are scaled to these replicas while only the node with this ID is active. */
  public record Round(String node, SortedMap<String, Long> replicas) {}

  /**
   * Plans from Docker Swarm's state before the migration ({@code saved}) and now ({@code docker}).
   * {@code doubts} says by slot name why the data's host is uncertain; such slots are not started.
   */
  public static ReturnPlan of(
      Inventory saved, ImportScope.WholeSwarm scope, Inventory docker, Map<String, String> doubts) {
    ReturnPlan plan =
        new ReturnPlan(new TreeMap<>(), new ArrayList<>(), new TreeMap<>(), new TreeSet<>());
    SortedMap<String, Deque<String>> nodesByService = new TreeMap<>();
    servicesWithData(saved, scope)
        .forEach(
            (name, slots) -> {
              Inventory.Service current = docker.services().get(name);
              if (current != null
                  && current.id().equals(slots.service().id())
                  // A single node needs no plan, unless the data may be on another host.
                  && (saved.nodes().size() > 1
                      || !doubts.isEmpty()
                      || !slots.labelledHosts().values().stream().allMatch(saved::isHostUp))) {
                nodesByService.put(
                    name, plan.assignNodes(name, slots, current.spec(), docker, doubts));
              }
            });
    plan.addRounds(nodesByService);
    return plan;
  }

  /**
   * Returns the services outside this plan whose tasks must be re-created, each with its number of
   * live slots. Their restart policy would treat the migration's stop as final, or has lost its
   * count of attempts. Omits a global service that has ended, because any update would start it.
   */
  public SortedMap<String, Long> servicesToReset(Inventory saved, Inventory docker) {
    SortedMap<String, Long> slots = new TreeMap<>();
    saved
        .services()
        .forEach(
            (name, service) -> {
              RestartPolicy policy = RestartPolicy.of(service.spec().taskTemplate());
              Inventory.Service current = docker.services().get(name);
              if (current != null
                  && current.id().equals(service.id())
                  && !replicas.containsKey(name)
                  && !service.spec().runsToCompletion()
                  && (service.hasEndedForGood()
                      ? policy.attemptLimit() > 0 && !service.spec().isGlobal()
                      : service.mayStopRestarting())) {
                slots.put(name, service.liveSlots());
              }
            });
    return slots;
  }

  /** Returns the services that Docker Swarm would start, and whose slots have data, by name. */
  static SortedMap<String, SlotHosts> servicesWithData(
      Inventory saved, ImportScope.WholeSwarm scope) {
    ServiceImport services = new ImportPlan(saved, saved, Set.of(), scope).services();
    SortedMap<String, SlotHosts> all = new TreeMap<>();
    saved.services().forEach((name, service) -> all.put(name, services.replicaDataHosts(service)));
    all.values()
        .removeIf(
            it ->
                it.service().spec().replicas().orElse(0L) == 0
                    || it.service().hasEndedForGood()
                    || it.localDataMounts().isEmpty());
    return all;
  }

  /** Returns why Docker Swarm would not run a slot on a host, as a clause like "which is ...". */
  static Optional<String> obstacle(
      ServiceSpec spec, Inventory swarm, String host, Collection<String> earlierSlotHosts) {
    Inventory.Node node = node(swarm, host).orElse(null);
    if (node == null || node.availability().equals("drain")) {
      return Optional.of(
          node == null ? "which is not in Docker Swarm" : "which is drained in Docker Swarm");
    }
    Optional<Placement> placement =
        Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::placement);
    long max = placement.map(Placement::maxReplicas).orElse(0L);
    if (max > 0 && Collections.frequency(earlierSlotHosts, host) >= max) {
      return Optional.of("where Docker Swarm runs at most %d of its replicas".formatted(max));
    }
    return placement.map(Placement::constraints).orElse(List.of()).stream()
        .filter(text -> !node.maySatisfy(Constraint.parseLenient(text)))
        .findFirst()
        .map(text -> "which its constraint %s excludes in Docker Swarm".formatted(text));
  }

  static Optional<Inventory.Node> node(Inventory swarm, String host) {
    return swarm.nodes().stream()
        .filter(node -> node.hostname().equals(host))
        .min(Comparator.comparing(Inventory.Node::down));
  }

  /** Returns the node ID of each slot, up to the first slot that cannot start on its data. */
  private Deque<String> assignNodes(
      String name,
      SlotHosts slots,
      ServiceSpec currentSpec,
      Inventory docker,
      Map<String, String> doubts) {
    long desired = slots.service().spec().replicas().orElseThrow();
    List<String> hosts = new ArrayList<>();
    Deque<String> nodes = new ArrayDeque<>();
    for (Map.Entry<Long, String> slot : slots.hosts(FoundData.EMPTY).entrySet()) {
      String host = slot.getValue();
      if (nodes.size() == desired || host.equals(SlotHosts.UNKNOWN)) {
        continue;
      }
      // All nodes are drained until the plan runs, so their saved availability counts.
      Optional<Inventory.Node> node =
          node(docker, host)
              .map(
                  it ->
                      it.withAvailability(
                          slots.sourceSwarm().node(it.id()).orElse(it).availability()));
      Optional<String> obstacle =
          node.isEmpty()
              ? Optional.of("which is down")
              : obstacle(currentSpec, docker.withNodes(List.of(node.get())), host, hosts);
      String why = doubts.get(name + "." + slot.getKey());
      if (why == null && obstacle.isPresent()) {
        why = "has its data on %s, %s".formatted(host, obstacle.get());
        postponed.add(name);
      } else if (why == null && slots.hasDataPerSlot() && slot.getKey() != nodes.size() + 1L) {
        why =
            "has its data on %s, but Docker Swarm would fill slot %d first"
                .formatted(host, nodes.size() + 1);
      }
      if (why != null) {
        incomplete.put(name, "slot %d %s".formatted(slot.getKey(), why));
        break;
      }
      hosts.add(host);
      nodes.add(node.orElseThrow().id());
    }
    replicas.put(name, incomplete.containsKey(name) ? nodes.size() : desired);
    return nodes;
  }

  /** Leaves a service at 0 replicas, for when Docker Swarm fails to place one of its slots. */
  public void postpone(String service) {
    replicas.put(service, 0L);
    incomplete.put(service, "Docker Swarm has no room for it on the host with its data");
    postponed.add(service);
    rounds.forEach(round -> round.replicas().remove(service));
  }

  private void addRounds(SortedMap<String, Deque<String>> nodesByService) {
    Map<String, Long> placedCounts = new TreeMap<>();
    nodesByService.values().removeIf(Deque::isEmpty);
    while (!nodesByService.isEmpty()) {
      Round round = new Round(nodesByService.firstEntry().getValue().getFirst(), new TreeMap<>());
      nodesByService.forEach(
          (service, nodes) -> {
            while (round.node().equals(nodes.peekFirst())) {
              nodes.removeFirst();
              round.replicas().put(service, placedCounts.merge(service, 1L, Long::sum));
            }
          });
      rounds.add(round);
      nodesByService.values().removeIf(Deque::isEmpty);
    }
  }
}
