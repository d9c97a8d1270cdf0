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
 * The host on which each slot (replica) must start when a migration is undone and the services
 * return to Docker Swarm, according to Skep's volume records.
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
  public record Skep(Inventory inventory, List<ListedVolume> volumes, Set<String> moving) {}

  private record Doubt(String reason, String remedy) {}

  public static ReturnHosts of(Inventory saved, ImportScope.WholeSwarm scope, Skep skep) {
    ReturnHosts found =
        new ReturnHosts(new TreeMap<>(saved.services()), new TreeMap<>(), new ArrayList<>());
    ReturnPlan.withData(saved, scope).forEach((name, slots) -> found.add(name, slots, skep));
    return found;
  }

  private void add(String service, SlotHosts slots, Skep skep) {
    ServiceSpec spec = slots.service().spec();
    SortedMap<Long, String> before = slots.hosts(FoundData.NOTHING);
    slots.slots().forEach(number -> before.putIfAbsent(number, SlotHosts.UNKNOWN));
    SortedMap<Long, String> hosts = new TreeMap<>();
    before.forEach(
        (number, former) -> {
          Slot slot = new Slot(service, number, former, slots, skep);
          String host = slot.host();
          if (host.equals(SlotHosts.UNKNOWN)) {
            return;
          }
          Optional<String> obstacle = slot.obstacle(host, hosts.values());
          if (DataPolicy.of(spec) instanceof DataPolicy.Freely) {
            // Disposable data, such as a cache, never blocks the return.
            host = obstacle.isPresent() ? former : host;
          } else if (hosts.size() < spec.replicas().orElseThrow()) {
            Optional<Doubt> doubt = slot.doubt();
            doubt.ifPresent(it -> doubts.put(slot.name(), it.reason()));
            doubt
                .or(() -> obstacle.map(it -> slot.misplaced(it, hosts.values())))
                .ifPresent(
                    it -> refusals.add(slot.name() + " " + it.reason() + "; " + it.remedy()));
          }
          hosts.put(number, host);
        });
    if (!hosts.isEmpty()) {
      services.put(
          service, slots.service().with(spec.withLabel(DataHosts.LABEL, DataHosts.value(hosts))));
    }
  }

  /** A slot of a saved service, and the host that had its data before the migration. */
  private record Slot(String service, long number, String former, SlotHosts saved, Skep skep) {
    String name() {
      return service + "." + number;
    }

    /**
     * Returns the host with the slot's data: that of its volumes, or else its previous host. Bind
     * mounts have no records, so they count as moved only if the slot runs where the label says.
     */
    String host() {
      Optional<String> labelled = inSkep().map(it -> DataHosts.of(it.spec()).get(number));
      return volumes().stream()
          .map(volume -> volume.node().name())
          .findFirst()
          .or(() -> labelled.filter(_ -> labelled.equals(runningOn())))
          .orElse(former);
    }

    /**
     * Returns the records of the volumes that the saved spec mounts. If the slot uses none of them
     * in Skep, as after a service rename, returns those with an old copy on its previous host.
     */
    private List<ListedVolume> volumes() {
      List<ListedVolume> mounted =
          skep.volumes().stream()
              .filter(it -> saved.mounts(number, it.node().name(), it.name()))
              .toList();
      ListedVolume.User user = new ListedVolume.User(service, number);
      List<ListedVolume> used = mounted.stream().filter(it -> it.users().contains(user)).toList();
      return used.isEmpty() ? mounted.stream().filter(it -> it.wasOn(former)).toList() : used;
    }

    private Optional<Inventory.Service> inSkep() {
      return Optional.ofNullable(skep.inventory().services().get(service));
    }

    private Optional<String> runningOn() {
      return inSkep().stream()
          .flatMap(it -> it.tasks().stream())
          .filter(task -> task.slot() == number && task.runs())
          .flatMap(task -> skep.inventory().node(task.node()).stream())
          .map(Inventory.Node::hostname)
          .findFirst();
    }

    Optional<Doubt> doubt() {
      String host = host();
      if (skep.moving().contains(name())) {
        return doubt("is being moved", "wait for the move, or end it with 'skep data cancel'");
      }
      for (ListedVolume volume : volumes()) {
        if (volume.oldCopies().stream().anyMatch(ListedVolume.OldCopy::left)) {
          return doubt(
              "has started on %s without the data of its volume %s".formatted(host, volume.name()),
              "choose a copy with 'skep data return %s' or 'skep data accept %s'"
                  .formatted(name(), service));
        }
        String remedy = "see 'skep data volumes %s'".formatted(service);
        if (volume.isLost() || !volume.node().name().equals(host)) {
          return doubt("lacks its volume %s on %s".formatted(volume.name(), host), remedy);
        }
        if (!volume.problem().isEmpty()) {
          return doubt("is not healthy (%s)".formatted(volume.problem()), remedy);
        }
      }
      return runningOn()
          .filter(running -> !running.equals(host) && volumes().isEmpty())
          .flatMap(
              running ->
                  doubt(
                      "runs on %s, but had its data on %s".formatted(running, host),
                      "run it where its data are, and name that host in the label "
                          + DataHosts.LABEL));
    }

    private static Optional<Doubt> doubt(String reason, String remedy) {
      return Optional.of(new Doubt(reason, remedy));
    }

    /**
     * Returns why the slot cannot return to the host, if so. A paused node counts if it is not the
     * slot's previous host, because the slot would leave its data at its next restart.
     */
    Optional<String> obstacle(String host, Collection<String> taken) {
      return ReturnPlan.obstacle(saved.service().spec(), saved.source(), host, taken)
          .or(
              () ->
                  ReturnPlan.node(saved.source(), host)
                      .filter(node -> node.availability().equals("pause") && !host.equals(former))
                      .map(_ -> "which is paused in Docker Swarm"));
    }

    Doubt misplaced(String obstacle, Collection<String> taken) {
      return new Doubt(
          "has its data on %s, %s".formatted(host(), obstacle),
          saved.source().nodesUp().stream()
              .map(Inventory.Node::hostname)
              .filter(host -> obstacle(host, taken).isEmpty())
              .min(Comparator.comparing(host -> !host.equals(former)))
              .map(
                  host ->
                      "allow it on %s in Skep, and run 'skep data move %s --to %s'"
                          .formatted(host, name(), host))
              .orElse("no other host can take it either"));
    }
  }
}
