package io.skep.migration;

import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The host on which each slot (replica) must start when a migration to Skep is undone and the
 * services return to Docker Swarm. "Saved" is the Docker Swarm as it was before the migration.
 *
 * @param services the saved services, with these hosts in the label {@link DataHosts#LABEL}
 * @param doubts by slot name, why it is uncertain which host has the right data
 * @param refusals why the return should not begin, each with a remedy
 */
public record ReturnHosts(
    SortedMap<String, Inventory.Service> services,
    SortedMap<String, String> doubts,
    List<String> refusals) {

  /** The state of Skep's swarm, with the names of the slots whose volumes are being moved. */
  public record SkepState(
      Inventory inventory, List<ListedVolume> volumes, Set<String> movingSlots) {}

  private record Problem(String reason, String remedy) {}

  public static ReturnHosts of(Inventory saved, ImportScope.WholeSwarm scope, SkepState skep) {
    ReturnHosts result =
        new ReturnHosts(new TreeMap<>(saved.services()), new TreeMap<>(), new ArrayList<>());
    ReturnPlan.servicesWithData(saved, scope)
        .forEach((name, slots) -> result.add(name, slots, skep));
    return result;
  }

  /** Finds the hosts of a service's slots, and records the problems of those that will run. */
  private void add(String service, SlotHosts slots, SkepState skep) {
    ServiceSpec spec = slots.service().spec();
    SortedMap<Long, String> previousHosts = slots.hosts(FoundData.EMPTY);
    slots.slots().forEach(number -> previousHosts.putIfAbsent(number, SlotHosts.UNKNOWN));
    SortedMap<Long, String> hosts = new TreeMap<>();
    previousHosts.forEach(
        (number, previousHost) -> {
          Slot slot = new Slot(service, number, previousHost, slots, skep);
          String host = slot.host();
          if (host.equals(SlotHosts.UNKNOWN)) {
            return;
          }
          Optional<String> obstacle = slot.obstacle(host, hosts.values());
          if (DataPolicy.of(spec) instanceof DataPolicy.MoveFreely) {
            // Disposable data, such as a cache, never blocks the return.
            host = obstacle.isPresent() ? previousHost : host;
          } else if (hosts.size() < spec.replicas().orElseThrow()) {
            Optional<Problem> doubt = slot.dataProblem();
            doubt.ifPresent(it -> doubts.put(slot.name(), it.reason()));
            doubt
                .or(() -> obstacle.map(it -> slot.placementProblem(it, hosts.values())))
                .ifPresent(
                    it -> refusals.add(slot.name() + " " + it.reason() + "; " + it.remedy()));
          }
          hosts.put(number, host);
        });
    if (!hosts.isEmpty()) {
      services.put(
          service,
          slots.service().withSpec(spec.withLabel(DataHosts.LABEL, DataHosts.labelValue(hosts))));
    }
  }

  /** A slot of a saved service, and the host that had its data before the migration. */
  private record Slot(
      String service, long number, String previousHost, SlotHosts saved, SkepState skep) {
    String name() {
      return service + "." + number;
    }

    /**
     * Returns the host with the slot's data: that of its volumes, or else its previous host. Skep
     * does not track bind mounts, so for them the label's host counts, if the slot runs there.
     */
    String host() {
      Optional<String> labelled = skepService().map(it -> DataHosts.of(it.spec()).get(number));
      return volumes().stream()
          .map(volume -> volume.node().name())
          .findFirst()
          .or(() -> labelled.filter(_ -> labelled.equals(runningHost())))
          .orElse(previousHost);
    }

    /**
     * Returns the volumes that the saved spec mounts and the slot uses in Skep. If there are none,
     * as after a service rename, returns those that have an old copy on the slot's previous host.
     */
    private List<ListedVolume> volumes() {
      List<ListedVolume> mounted =
          skep.volumes().stream()
              .filter(it -> saved.mountsVolume(number, it.node().name(), it.name()))
              .toList();
      ListedVolume.User user = new ListedVolume.User(service, number);
      List<ListedVolume> used = mounted.stream().filter(it -> it.users().contains(user)).toList();
      return used.isEmpty()
          ? mounted.stream().filter(it -> it.hasOldCopyOn(previousHost)).toList()
          : used;
    }

    private Optional<Inventory.Service> skepService() {
      return Optional.ofNullable(skep.inventory().services().get(service));
    }

    private Optional<String> runningHost() {
      return skepService().stream()
          .flatMap(it -> it.tasks().stream())
          .filter(task -> task.slot() == number && task.runs())
          .flatMap(task -> skep.inventory().node(task.node()).stream())
          .map(Inventory.Node::hostname)
          .findFirst();
    }

    Optional<Problem> dataProblem() {
      String host = host();
      if (skep.movingSlots().contains(name())) {
        return problem("is being moved", "wait for the move, or end it with 'skep data cancel'");
      }
      for (ListedVolume volume : volumes()) {
        // "left": the slot restarted without that copy, and no operator has accepted the loss.
        if (volume.oldCopies().stream().anyMatch(ListedVolume.OldCopy::left)) {
          return problem(
              "has started on %s without the data of its volume %s".formatted(host, volume.name()),
              "choose a copy with 'skep data return %s' or 'skep data accept %s'"
                  .formatted(name(), service));
        }
        String remedy = "see 'skep data volumes %s'".formatted(service);
        if (volume.isLost() || !volume.node().name().equals(host)) {
          return problem("lacks its volume %s on %s".formatted(volume.name(), host), remedy);
        }
        if (!volume.problem().isEmpty()) {
          return problem("is not healthy (%s)".formatted(volume.problem()), remedy);
        }
      }
      return runningHost()
          .filter(running -> !running.equals(host) && volumes().isEmpty())
          .flatMap(
              running ->
                  problem(
                      "runs on %s, but had its data on %s".formatted(running, host),
                      "run it where its data are, and name that host in the label "
                          + DataHosts.LABEL));
    }

    private static Optional<Problem> problem(String reason, String remedy) {
      return Optional.of(new Problem(reason, remedy));
    }

    /**
     * Returns why the slot cannot return to the host, if so. A paused node is an obstacle unless it
     * is the slot's previous host, because the slot would leave its data at its next restart.
     */
    Optional<String> obstacle(String host, Collection<String> usedHosts) {
      return ReturnPlan.obstacle(saved.service().spec(), saved.sourceSwarm(), host, usedHosts)
          .or(
              () ->
                  ReturnPlan.node(saved.sourceSwarm(), host)
                      .filter(
                          node -> node.availability().equals("pause") && !host.equals(previousHost))
                      .map(_ -> "which is paused in Docker Swarm"));
    }

    Problem placementProblem(String obstacle, Collection<String> usedHosts) {
      return new Problem(
          "has its data on %s, %s".formatted(host(), obstacle),
          saved.sourceSwarm().nodesUp().stream()
              .map(Inventory.Node::hostname)
              .filter(host -> obstacle(host, usedHosts).isEmpty())
              .min(Comparator.comparing(host -> !host.equals(previousHost)))
              .map(
                  host ->
                      "allow it on %s in Skep, and run 'skep data move %s --to %s'"
                          .formatted(host, name(), host))
              .orElse("no other host can take it either"));
    }
  }
}
