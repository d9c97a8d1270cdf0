package io.skep.migration;

import static io.skep.model.EntityKind.SERVICE;

import io.skep.migration.ImportStep.Action;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.volume.ClusterMount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the import of Docker Swarm's services into Skep, so that each starts on the hosts with its
 * data, and after the databases that it uses. In a whole-swarm import, the old swarm has stopped;
 * in a host-by-host import, it keeps running. A service has "ended" if it will get no more tasks.
 */
final class ServiceImport {
  private final Inventory source; // the objects of the Docker Swarm
  private final Inventory target; // those that Skep has already
  private final ImportScope scope;
  private final VolumeCopies volumes; // plans the import of cluster volumes
  private final StartDependencies dependencies;

  ServiceImport(Inventory source, Inventory target, ImportScope scope, VolumeCopies volumes) {
    this.source = source;
    this.target = target;
    this.scope = scope;
    this.volumes = volumes;
    this.dependencies = new StartDependencies(source, this::isGoingToRun);
  }

  /** Whether others may wait for it. In a whole-swarm import, all its replicas must run. */
  private boolean isGoingToRun(Inventory.Service service) {
    long replicas = service.spec().replicas().orElse(1L);
    return replicas > 0
        && !service.spec().runsToCompletion()
        && !hasEnded(service)
        && (scope instanceof ImportScope.HostByHost
            || source.longRunningTasks(service, Set.of()) >= replicas);
  }

  /** In a host-by-host import, a task stopped by its host's departure does not count as ended. */
  private boolean hasEnded(Inventory.Service service) {
    return service.hasEndedForGood()
        && (scope instanceof ImportScope.WholeSwarm
            || service.tasks().getFirst().state().matches("complete|failed"));
  }

  /** Returns the steps, starting with the services that wait for no other, such as databases. */
  Stream<ImportStep> steps(FoundData found) {
    return source.services().entrySet().stream()
        .sorted(Comparator.comparing(each -> !dependencies.of(each.getKey()).isEmpty()))
        .map(each -> step(each.getKey(), each.getValue(), found));
  }

  /** Returns the volumes and paths that must be looked for on the target's nodes. */
  Stream<String> dataToLocate() {
    return source.services().entrySet().stream()
        .filter(
            each ->
                Optional.ofNullable(target.services().get(each.getKey()))
                    .map(Inventory.Service::hasUnknownDataHost)
                    .orElse(true))
        .flatMap(each -> replicaDataHosts(each.getValue()).dataToLocate());
  }

  SlotHosts replicaDataHosts(Inventory.Service service) {
    return new SlotHosts(source, target, scope, service, ServiceCopy.of(service, source));
  }

  private ImportStep step(String name, Inventory.Service service, FoundData found) {
    SlotHosts slots = replicaDataHosts(service);
    SortedMap<Long, String> hosts = slots.hosts(found);
    Inventory.Service existing = target.services().get(name);
    if (existing != null) {
      return existing.hasUnknownDataHost() && !hosts.containsValue(SlotHosts.UNKNOWN)
          ? new ImportStep(
              Action.LABEL,
              SERVICE,
              name,
              hosts.isEmpty() ? "has no data on any host" : describeHosts(hosts),
              new ImportStep.LabelService(
                  existing.id(), DataHosts.LABEL, DataHosts.labelValue(hosts)))
          : ImportStep.withoutWork(Action.KEEP, SERVICE, name, "is there already");
    }
    Optional<String> skipped = skipReason(name, service, slots.targetSpec(), hosts);
    if (skipped.isPresent()) {
      return ImportStep.withoutWork(Action.SKIP, SERVICE, name, skipped.get());
    }
    Optional<String> rolloutProblem = new RestartCheck(source, name, service).rolloutProblem();
    if (rolloutProblem.isPresent() && scope instanceof ImportScope.HostByHost) {
      return ImportStep.withoutWork(Action.WAIT, SERVICE, name, rolloutProblem.get());
    }
    List<String> awaited = volumes.awaitedBy(service.spec());
    // If the target has a volume of that name, the service's tasks would start immediately.
    if (awaited.stream().anyMatch(each -> target.volumes().containsKey(each))) {
      return ImportStep.withoutWork(
          Action.WAIT, SERVICE, name, "needs volume " + String.join(", ", awaited));
    }
    List<String> missingSecrets =
        secretNames(service.spec()).filter(volumes.hasSecret().negate()).toList();
    return missingSecrets.isEmpty()
        ? createStep(name, service, slots.targetSpec(), hosts, awaited)
        : ImportStep.withoutWork(
            Action.WAIT, SERVICE, name, "needs secret " + String.join(", ", missingSecrets));
  }

  private ImportStep createStep(
      String name,
      Inventory.Service service,
      ServiceSpec targetSpec,
      SortedMap<Long, String> hosts,
      List<String> awaitedVolumes) {
    ServiceSpec spec = targetSpec;
    List<String> notes = new ArrayList<>();
    if (hasEnded(service) && spec.replicas().isPresent() && !namedByUser().contains(name)) {
      spec = spec.withMode(new ServiceMode(new Replicated(0L), null, null, null));
      notes.add("with 0 replicas, as it has ended and would run again");
    } else if (service.hasPartlyEnded() && scope instanceof ImportScope.WholeSwarm) {
      spec = spec.withMode(new ServiceMode(new Replicated(service.liveSlots()), null, null, null));
      notes.add(
          "with %d of its replicas, as the others have ended and would run again"
              .formatted(service.liveSlots()));
    }
    if (!hosts.isEmpty()
        && !(DataPolicy.of(spec) instanceof DataPolicy.MoveFreely) // tasks may leave their data
        && DataHosts.validate(spec).isEmpty()) {
      spec = spec.withLabel(DataHosts.LABEL, DataHosts.labelValue(hosts));
      notes.add(describeHosts(hosts));
    }
    List<String> prerequisites = dependencies.of(name);
    if (!prerequisites.isEmpty()) {
      spec = spec.withLabel(StartAfter.LABEL, String.join(",", prerequisites));
      notes.add("starts after " + String.join(", ", prerequisites));
    }
    if (!awaitedVolumes.isEmpty()) {
      notes.add("its tasks wait for volume " + String.join(", ", awaitedVolumes));
    }
    return new ImportStep(
        Action.CREATE, SERVICE, name, String.join("; ", notes), new ImportStep.CreateService(spec));
  }

  private static String describeHosts(SortedMap<Long, String> hosts) {
    if (hosts.containsValue(SlotHosts.UNKNOWN)) {
      return "waits until the host of its data is found, or the label %s names it"
          .formatted(DataHosts.LABEL);
    }
    return "stays with its data on "
        + String.join(", ", hosts.values().stream().distinct().toList());
  }

  private static Stream<String> secretNames(ServiceSpec spec) {
    return Optional.ofNullable(spec.taskTemplate())
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::secrets)
        .stream()
        .flatMap(List::stream)
        .map(SecretReference::secretName)
        .map(String::valueOf);
  }

  private Set<String> namedByUser() {
    return scope instanceof ImportScope.HostByHost hostByHost ? hostByHost.named() : Set.of();
  }

  private Optional<String> skipReason(
      String name,
      Inventory.Service service,
      ServiceSpec targetSpec,
      SortedMap<Long, String> hosts) {
    if (!namedByUser().isEmpty() && !namedByUser().contains(name)) {
      return Optional.of("is not named");
    }
    Optional<String> idDependentMount = ServiceCopy.idDependentMount(targetSpec);
    if (idDependentMount.isPresent()) {
      return Optional.of(
          "%s would be empty, as its name has an ID that changes: move its data to one with a fixed name"
              .formatted(idDependentMount.get()));
    }
    if (namedByUser().contains(name)) {
      return Optional.empty();
    }
    if (targetSpec.runsToCompletion() || (targetSpec.isGlobal() && hasEnded(service))) {
      return Optional.of("the job would run again: copy it with --service");
    }
    if (scope instanceof ImportScope.WholeSwarm) {
      return Optional.empty();
    }
    if (ClusterMount.of(targetSpec.taskTemplate()).stream().anyMatch(ClusterMount::writes)) {
      return Optional.of("writes to a cluster volume: copy it with --service");
    }
    return targetSpec.writesToStorage() && !isOnLastManager(targetSpec, hosts)
        ? Optional.of(
            "writes to a volume or bind mount: copy it with --service, and remove it in Docker Swarm"
                + " before its host moves")
        : Optional.empty();
  }

  /**
   * Whether all the service's data is on the last Docker Swarm manager. It is then copied by
   * default: when that host leaves, the spec is lost and no swarm can start a second writer.
   */
  private boolean isOnLastManager(ServiceSpec targetSpec, SortedMap<Long, String> hosts) {
    Predicate<String> isLast =
        host -> ImportPlan.lastManager(source).filter(host::equals).isPresent();
    return !hosts.isEmpty()
        && hosts.values().stream().allMatch(isLast)
        && !(DataPolicy.of(targetSpec) instanceof DataPolicy.MoveFreely);
  }
}
