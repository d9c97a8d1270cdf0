package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.data.CopyState;
import io.skep.model.inventory.Inventories;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.node.NodeDescription;
import io.skep.orchestrator.Eligibility;
import io.skep.orchestrator.data.DataRisks;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Warns of, or refuses, deployment steps that would abandon, split or corrupt local data. A step
 * changes a service {@code from} one version {@code to} another. A "giver" stops writing to a
 * volume, and a "taker" starts. The "home" of a slot (replica) is the node that has its volume. A
 * service whose data policy is {@code MoveFreely} may leave its data behind.
 */
record VolumeChecks(
    SwarmView view, List<ServiceStep> steps, List<String> warnings, List<String> problems) {
  void check() {
    for (ServiceStep step : steps) {
      for (String volume : localVolumes(step.from())) {
        List<ServiceStep> takers =
            steps.stream()
                .filter(other -> ExclusiveResources.handedOverStorage(step, other).contains(volume))
                .toList();
        takers.forEach(taker -> checkHandover(volume, step, taker));
        if (takers.isEmpty() && !localVolumes(step.to()).contains(volume)) {
          Set<NodeId> nodes = nodesWith(step.name(), volume);
          warnings.add(
              "%s leaves the volume %s behind%s; it is not deleted"
                  .formatted(
                      step.name(), volume, nodes.isEmpty() ? "" : " on " + hostnames(nodes)));
        }
      }
    }
    for (ServiceStep step : steps) {
      steps.forEach(giver -> checkPathHandover(giver, step));
      localVolumes(step.to()).stream()
          .filter(
              volume ->
                  // A name with a {{.Service...}} template differs for each service.
                  !localVolumes(step.from()).contains(volume) && !volume.contains(".Service."))
          .forEach(volume -> checkInherited(volume, step));
    }
    newVolumes().forEach(this::checkSharedWriters);
    steps.stream()
        .filter(step -> step.action() == ServiceStep.Action.REMOVE)
        .forEach(
            step -> warnings.addAll(DataRisks.anonymousVolumeWarnings(view, step.name(), null)));
    steps.forEach(this::checkCanaries);
    steps.forEach(this::checkMountPaths);
    steps.stream()
        .filter(ServiceStep::changesService)
        .flatMap(step -> Stream.ofNullable(step.to()))
        .forEach(to -> warnings.addAll(DataRisks.planWarnings(view, to.spec())));
  }

  /** Warns if a volume's mount path changes, because the program may look at the old path. */
  private void checkMountPaths(ServiceStep step) {
    for (String volume :
        localVolumes(step.from()).stream().filter(localVolumes(step.to())::contains).toList()) {
      Set<String> newTargets =
          SecondWriterCheck.mountTargets(requireNonNull(step.to()).spec(), volume);
      SecondWriterCheck.mountTargets(requireNonNull(step.from()).spec(), volume).stream()
          .filter(target -> !newTargets.contains(target))
          .sorted()
          .forEach(
              target ->
                  warnings.add(
                      "%s no longer mounts the volume %s at %s; a program that looks there starts without its data"
                          .formatted(step.name(), volume, target)));
    }
  }

  /**
   * Refuses canaries (trial tasks of an update) with anonymous volumes, because a canary runs
   * beside its slot's old task. Checks the homes, because the spec omits the image's volumes.
   */
  private void checkCanaries(ServiceStep step) {
    ServiceStep.Version to = step.to();
    if (to != null
        && to.spec().label(CanaryPolicy.LABEL).isPresent()
        && AnonymousVolumes.areRetained(to.spec().labels())
        && !mayStartWithoutData(to.spec())
        && homes(step.name(), AnonymousVolumes.PLACEHOLDER).findAny().isPresent()) {
      problems.add(
          "%s: a canary and an old task would both write to its anonymous volumes; label it %s=discard if each task may start with empty ones"
              .formatted(step.name(), AnonymousVolumes.LABEL));
    }
  }

  private void checkHandover(String volume, ServiceStep giver, ServiceStep taker) {
    if (checkTakerFindsData(volume, giver.name(), taker)) {
      warnings.add(
          "%s takes the volume %s over from %s, whose tasks stop first"
              .formatted(taker.name(), volume, giver.name()));
    }
  }

  /** Only warns, even for another node, because a host path may be on a shared file system. */
  private void checkPathHandover(ServiceStep giver, ServiceStep taker) {
    for (String path : ExclusiveResources.handedOverStorage(giver, taker)) {
      if (path.startsWith("/")) {
        Set<NodeId> nodes =
            view.tasksOf(giver.id()).stream()
                .map(id -> view.task(id).orElseThrow().value())
                .filter(Task::isRunnable)
                .flatMap(task -> Stream.ofNullable(task.nodeId()))
                .collect(Collectors.toSet());
        boolean stays =
            nodes.isEmpty() || nodes.containsAll(eligibleNodes(requireNonNull(taker.to()).spec()));
        warnings.add(
            "%s takes the host path %s over from %s, whose tasks stop first%s"
                .formatted(
                    taker.name(),
                    path,
                    giver.name(),
                    stays ? "" : "; it may start on another node than " + hostnames(nodes)));
      }
    }
  }

  /** Checks a newly mounted volume whose last writer was a service that no longer mounts it. */
  private void checkInherited(String volume, ServiceStep taker) {
    view.shared().homes().services().keySet().stream()
        .filter(
            name ->
                steps.stream()
                    .noneMatch(
                        step ->
                            step.name().equals(name)
                                && !name.equals(taker.name())
                                && localVolumes(step.to()).contains(volume)))
        // writer(): the log index at which the volume's last task was created
        .flatMap(name -> homes(name, volume).map(home -> Map.entry(home.writer(), name)))
        .max(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .filter(
            lastWriter ->
                view.serviceNamed(lastWriter)
                    .flatMap(view::service)
                    .filter(
                        it ->
                            LocalVolumes.writable(DeclaredSpec.taskTemplate(it.value().spec()))
                                .contains(volume))
                    .isEmpty())
        .ifPresent(lastWriter -> checkTakerFindsData(volume, lastWriter, taker));
  }

  /**
   * Whether the taker is sure to start on a node with the data; adds a problem if not. Homes are
   * recorded by service name, so another service needs constraints to find the data.
   */
  private boolean checkTakerFindsData(String volume, String giver, ServiceStep taker) {
    ServiceSpec spec = requireNonNull(taker.to()).spec();
    Set<NodeId> nodes = nodesWith(giver, volume);
    if (nodes.isEmpty()
        || mayStartWithoutData(spec)
        || nodes.containsAll(eligibleNodes(spec))
        || nodes.equals(nodesWith(taker.name(), volume))) {
      return true;
    }
    problems.add(
        "%s: it takes the volume %s over from %s, but may start without the data; constrain it to %s, or label it %s=freely"
            .formatted(taker.name(), volume, giver, hostnames(nodes), DataPolicy.LABEL));
    return false;
  }

  private Stream<String> newVolumes() {
    return steps.stream()
        .flatMap(
            step ->
                localVolumes(step.to()).stream()
                    .filter(volume -> !localVolumes(step.from()).contains(volume)))
        .distinct();
  }

  private List<ServiceSpec> specsMounting(String volume) {
    return steps.stream()
        .flatMap(
            step ->
                (step.changesService()
                        ? Optional.ofNullable(step.to()).map(ServiceStep.Version::spec)
                        : view.service(step.id()).map(each -> each.value().spec()))
                    .stream())
        .filter(
            spec ->
                ExclusiveResources.mounts(spec.taskTemplate())
                    .anyMatch(mount -> volume.equals(mount.source())))
        .toList();
  }

  private void checkSharedWriters(String volume) {
    List<ServiceSpec> writers =
        specsMounting(volume).stream()
            .filter(
                spec ->
                    LocalVolumes.writable(DeclaredSpec.taskTemplate(spec)).contains(volume)
                        && !mayStartWithoutData(spec))
            .toList();
    for (int i = 0; i < writers.size(); i++) {
      ServiceSpec one = writers.get(i);
      writers.stream()
          .skip(i + 1L)
          .filter(other -> imageAndCommand(other).equals(imageAndCommand(one)))
          .forEach(
              other ->
                  warnings.add(
                      "%s and %s run the same program on the volume %s; a database would ruin its files"
                          .formatted(one.name(), other.name(), volume)));
    }
  }

  /**
   * Returns a warning for each volume whose services may run on different nodes. Call this after
   * {@link DataPlacement}, which usually keeps them together.
   */
  static Stream<String> splitVolumeWarnings(Draft draft) {
    VolumeChecks checks =
        new VolumeChecks(draft.view(), draft.changes().services(), List.of(), List.of());
    return checks.newVolumes().flatMap(volume -> checks.splitWarning(volume).stream());
  }

  private Optional<String> splitWarning(String volume) {
    List<ServiceSpec> users =
        specsMounting(volume).stream().filter(it -> !BackupLabels.isBackup(it)).toList();
    return users.size() > 1 && users.stream().flatMap(this::possibleNodes).distinct().count() > 1
        ? Optional.of(
            "%s use the volume %s, but each node has its own; constrain them to one node to share files"
                .formatted(
                    users.stream().map(ServiceSpec::name).collect(Collectors.joining(" and ")),
                    volume))
        : Optional.empty();
  }

  private Stream<NodeId> possibleNodes(ServiceSpec spec) {
    Collection<String> hosts = DataHosts.of(spec).values(); // the label that pins slots to hosts
    NodeFacts nodes = new NodeFacts(view, Inventories.NONE);
    return hosts.size() < Math.max(1, spec.replicas().orElse(1L))
        ? eligibleNodes(spec).stream()
        : hosts.stream().flatMap(host -> nodes.named(host).stream());
  }

  private static List<?> imageAndCommand(ServiceSpec spec) {
    ContainerSpec container = requireNonNull(DeclaredSpec.taskTemplate(spec).containerSpec());
    return Arrays.asList(container.image(), container.command(), container.args(), container.env());
  }

  static boolean mayStartWithoutData(ServiceSpec spec) {
    return DataPolicy.of(spec) instanceof DataPolicy.MoveFreely;
  }

  private Set<NodeId> nodesWith(String service, String volume) {
    return homes(service, volume).map(SlotData.Home::node).collect(Collectors.toSet());
  }

  private Stream<SlotData.Home> homes(String service, String volume) {
    return view.shared().homes().of(service).values().stream()
        .flatMap(slot -> slot.homesOf(List.of(volume)).stream())
        .filter(home -> view.node(home.node()).isPresent())
        .filter(
            home ->
                new LocalData(view)
                    .find(home.node(), home.volume())
                    .filter(it -> it.state() == CopyState.EMPTY)
                    .isEmpty());
  }

  private Set<NodeId> eligibleNodes(ServiceSpec spec) {
    return view.nodes().entrySet().stream()
        .filter(
            node ->
                Eligibility.meetsConstraints(
                    node.getKey(),
                    node.getValue().value(),
                    DeclaredSpec.taskTemplate(spec).placement()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private String hostnames(Set<NodeId> nodes) {
    return nodes.stream()
        .map(
            id ->
                view.node(id)
                    .map(node -> node.value().description())
                    .map(NodeDescription::hostname)
                    .orElse(id.value()))
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static List<String> localVolumes(ServiceStep.@Nullable Version version) {
    return version == null
        ? List.of()
        : LocalVolumes.writable(DeclaredSpec.taskTemplate(version.spec()));
  }
}
