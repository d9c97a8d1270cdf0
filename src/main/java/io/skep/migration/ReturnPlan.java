package io.skep.migration;

import io.skep.model.spec.DataHosts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans how Docker Swarm gets each slot back to its data, although it ignores volumes. The services
 * with data are scaled to 0, and then up by one slot at a time, while only that slot's node is
 * active.
 *
 * @param replicas what each of these services has in the end
 * @param incomplete why a service gets fewer replicas than it had
 * @param postponed those of them that wait for a host
 */
public record ReturnPlan(
    SortedMap<String, Long> replicas,
    List<Round> rounds,
    SortedMap<String, String> incomplete,
    Set<String> postponed) {

  /**
   * While only this node is active, services are scaled to these replicas.
   *
   * @param node its id
   */
  public record Round(String node, SortedMap<String, Long> replicas) {}

  /**
   * Makes the plan.
   *
   * @param saved the swarm as it was before it stopped
   * @param ready the ids of the nodes that are back
   */
  public static ReturnPlan of(Inventory saved, ImportScope.WholeSwarm scope, Set<String> ready) {
    ReturnPlan plan =
        new ReturnPlan(new TreeMap<>(), new ArrayList<>(), new TreeMap<>(), new TreeSet<>());
    ServiceImport services = new ImportPlan(saved, saved, Set.of(), scope).services();
    SortedMap<String, Deque<String>> open = new TreeMap<>();
    saved
        .services()
        .forEach(
            (name, service) -> {
              SlotHosts slots = services.slotHosts(service);
              if (service.spec().replicas().orElse(0L) > 0
                  && !service.hasEnded()
                  && !slots.sources().isEmpty()
                  && (saved.nodes().size() > 1
                      || !slots.chosen().values().stream().allMatch(saved::hasHost))) {
                open.put(name, plan.nodes(name, slots, ready));
              }
            });
    plan.addRounds(open);
    return plan;
  }

  /**
   * Returns the saved swarm, with the hosts on which its slots have run last in the new one. A slot
   * may have been moved there, and has its newest data on that host.
   */
  public static Inventory following(Inventory saved, Inventory now, ImportScope.WholeSwarm scope) {
    ServiceImport before = new ImportPlan(saved, saved, Set.of(), scope).services();
    ServiceImport since = new ImportPlan(now, now, Set.of(), scope).services();
    SortedMap<String, Inventory.Service> services = new TreeMap<>(saved.services());
    services.replaceAll(
        (name, service) -> {
          SortedMap<Long, String> hosts = before.slotHosts(service).hosts(FoundData.NOTHING);
          Inventory.Service copy = now.services().get(name);
          if (copy == null || hosts.isEmpty()) {
            return service;
          }
          SlotHosts slots = since.slotHosts(copy);
          hosts.replaceAll((slot, host) -> slots.ranOn(slot).stream().findFirst().orElse(host));
          hosts.values().removeIf(SlotHosts.UNKNOWN::equals);
          return hosts.isEmpty()
              ? service
              : service.with(service.spec().withLabel(DataHosts.LABEL, DataHosts.value(hosts)));
        });
    return saved.withServices(services);
  }

  /**
   * Returns the node of each slot, up to the first that Docker Swarm cannot put beside its data.
   */
  private Deque<String> nodes(String name, SlotHosts slots, Set<String> ready) {
    long wanted = slots.service().spec().replicas().orElseThrow();
    Deque<String> nodes = new ArrayDeque<>();
    for (Map.Entry<Long, String> slot : slots.hosts(FoundData.NOTHING).entrySet()) {
      String host = slot.getValue();
      if (nodes.size() == wanted || host.equals(SlotHosts.UNKNOWN)) {
        continue;
      }
      Optional<Inventory.Node> node =
          slots.source().nodes().stream()
              .filter(each -> each.hostname().equals(host) && ready.contains(each.id()))
              .findFirst();
      if (node.isEmpty()) {
        incomplete.put(
            name, "slot %d has its data on %s, which is down".formatted(slot.getKey(), host));
        postponed.add(name);
        break;
      }
      if (slots.hasDataPerSlot() && slot.getKey() != nodes.size() + 1L) {
        incomplete.put(
            name,
            "slot %d has its data on %s, but Docker Swarm would fill slot %d first"
                .formatted(slot.getKey(), host, nodes.size() + 1));
        break;
      }
      nodes.add(node.get().id());
    }
    replicas.put(name, incomplete.containsKey(name) ? nodes.size() : wanted);
    return nodes;
  }

  private void addRounds(SortedMap<String, Deque<String>> open) {
    Map<String, Long> placed = new TreeMap<>();
    open.values().removeIf(Deque::isEmpty);
    while (!open.isEmpty()) {
      Round round = new Round(open.firstEntry().getValue().getFirst(), new TreeMap<>());
      open.forEach(
          (service, nodes) -> {
            while (round.node().equals(nodes.peekFirst())) {
              nodes.removeFirst();
              round.replicas().put(service, placed.merge(service, 1L, Long::sum));
            }
          });
      rounds.add(round);
      open.values().removeIf(Deque::isEmpty);
    }
  }
}
