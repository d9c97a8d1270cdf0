package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Sha256;
import io.skep.model.SlotData;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pins each service that starts mounting a volume or host path to the node that has it, with the
 * {@link DataHosts} label. Under Compose all services see the same files, so services that share
 * storage (a group) get the same node. A service that replaces a Compose project's containers (a
 * takeover) stays on their host, which may have the only copy of its image. A step is a
 * deployment's change to one service. Most problems are mere warnings for Swarm's stack files.
 */
record DataPlacement(
    NodeChecks checks, NodeFacts nodes, ComposeProject project, DraftFindings findings) {
  private static final String LABEL_HINT =
      "name the node with the label %s, or set %s=freely if any will do"
          .formatted(DataHosts.LABEL, DataPolicy.LABEL);

  List<ServiceStep> place(List<ServiceStep> steps) {
    Map<String, NodeId> hosts = new HashMap<>();
    for (List<ServiceStep> group : locations().groups(steps)) {
      List<ServiceStep> toPlace = group.stream().filter(this::needsPlacement).toList();
      if (!toPlace.isEmpty()) {
        chooseHost(group, toPlace)
            .ifPresent(
                host ->
                    toPlace.stream()
                        .filter(step -> fixedNodes(step).isEmpty() || isRecreated(step, group))
                        .forEach(step -> hosts.put(step.name(), host)));
      }
    }
    return steps.stream()
        .map(
            step ->
                Optional.ofNullable(hosts.get(step.name())).map(it -> pinTo(step, it)).orElse(step))
        .toList();
  }

  /** Returns the node for {@code toPlace}, a part of the group; empty if none is needed or fits. */
  private Optional<NodeId> chooseHost(List<ServiceStep> group, List<ServiceStep> toPlace) {
    String subject = toPlace.stream().map(ServiceStep::name).collect(Collectors.joining(", "));
    Set<NodeId> eligible = locations().eligibleNodes(group);
    Set<NodeId> fixed = union(group.stream().map(this::fixedNodes)); // where the group already is
    Set<NodeId> candidates = new TreeSet<>(fixed.isEmpty() ? eligible : fixed);
    List<Storage> storage =
        toPlace.stream()
            .flatMap(
                step ->
                    locations()
                        .localStorage(step)
                        .filter(it -> fixed.isEmpty() || Storage.addedBy(step).contains(it)))
            .toList();
    List<Storage> existing =
        storage.stream().filter(each -> !locations().nodesWith(each).isEmpty()).toList();
    Set<NodeId> composeNodes =
        union(
            toPlace.stream()
                .filter(step -> step.from() == null) // new services
                .map(step -> ComposeProject.nodesOf(project.replacedBy(step))));
    existing.forEach(each -> candidates.retainAll(locations().nodesWith(each)));
    if (composeNodes.size() == 1 && !hasHostLabel(toPlace)) {
      candidates.retainAll(composeNodes);
    }
    if (eligible.isEmpty()) {
      return Optional.empty(); // The deployment's simulation reports why no node fits.
    }
    if (candidates.isEmpty()) {
      if (!hasHostLabel(toPlace) || !fixed.isEmpty()) {
        reportNoCommonNode(
            subject,
            existing,
            composeNodes,
            fixed.isEmpty() ? eligible : fixed,
            !fixed.isEmpty(),
            toPlace);
      }
      return Optional.empty();
    }
    if (!fixed.isEmpty()) {
      return Optional.of(fixed).filter(it -> it.size() == 1).map(it -> it.iterator().next());
    }
    if (hasHostLabel(toPlace)) {
      return Optional.empty();
    }
    if (existing.isEmpty() && composeNodes.isEmpty()) {
      checkResponses(subject, storage, eligible);
      return checks.usesComposeFormat() && needsPinning(group, storage) && !isSpread(group)
          ? preferred(candidates, subject)
          : Optional.empty();
    }
    if (composeNodes.isEmpty() && !locations().hasComposeVolume(existing)) {
      // The data found may be stale, unless it is a path in the project's directory.
      checkResponses(
          subject,
          storage.stream().filter(it -> it.writable() && !isInProjectDirectory(it)).toList(),
          eligible);
    }
    return chooseNodeWithData(
        subject, group, storage, eligible, locations().preferComposeNode(existing, candidates));
  }

  private Optional<NodeId> chooseNodeWithData(
      String subject,
      List<ServiceStep> group,
      List<Storage> storage,
      Set<NodeId> eligible,
      Set<NodeId> candidates) {
    List<Storage> existing =
        storage.stream().filter(each -> !locations().nodesWith(each).isEmpty()).toList();
    boolean isEverywhere = candidates.equals(eligible);
    if (!checks.usesComposeFormat() || isSpread(group)) {
      boolean isUnambiguous =
          candidates.size() == 1 && group.stream().allMatch(this::isSingleReplica);
      if (!isEverywhere && !isUnambiguous) {
        findings.refuseOrWarn(
            checks.usesComposeFormat() || locations().hasComposeVolume(existing),
            subject,
            "%s, but it may start on other nodes; %s"
                .formatted(locations().describeLocations(existing), LABEL_HINT));
      }
      return isEverywhere || !isUnambiguous ? Optional.empty() : preferred(candidates, subject);
    }
    if (candidates.size() == 1) {
      return isEverywhere && !needsPinning(group, storage)
          ? Optional.empty()
          : preferred(candidates, subject);
    }
    // A path that every node has is on a shared file system, or part of the hosts' setup.
    List<Storage> ambiguous =
        existing.stream()
            .filter(
                each ->
                    each.writable()
                        && !(each.isPath() && locations().nodesWith(each).containsAll(eligible)))
            .toList();
    if (!ambiguous.isEmpty()) {
      findings.refuse(
          subject,
          "%s, and it is not known which has the data; %s"
              .formatted(locations().describeLocations(ambiguous), LABEL_HINT));
      return Optional.empty();
    }
    return isEverywhere && storage.stream().noneMatch(Storage::writable)
        ? Optional.empty()
        : preferred(candidates, subject);
  }

  private void reportNoCommonNode(
      String subject,
      List<Storage> existing,
      Set<NodeId> composeNodes,
      Set<NodeId> allowed,
      boolean isFixed,
      List<ServiceStep> toPlace) {
    String places =
        Stream.of(
                locations().describeLocations(existing),
                composeNodes.isEmpty() ? "" : "Compose has run it on " + nodes.names(composeNodes))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(", "));
    // Only warn if the user has chosen the node, and it can create the missing storage.
    boolean isIntended = hasHostLabel(toPlace) && existing.stream().allMatch(Storage::autoCreated);
    findings.refuseOrWarn(
        (checks.usesComposeFormat()
                || !composeNodes.isEmpty()
                || locations().hasComposeVolume(existing))
            && !isIntended
            && Collections.disjoint(allowed, nodes.inventories().unsupported()), // too old to query
        subject,
        "%s, and it %s %s; its data must be on one node that its constraints allow; name that with the label %s, or label it %s=freely to start without them"
            .formatted(
                places,
                isFixed ? "belongs on" : "may run on",
                nodes.names(allowed),
                DataHosts.LABEL,
                DataPolicy.LABEL));
  }

  private boolean isInProjectDirectory(Storage storage) {
    return checks.isUnderProject(storage.source()) && !locations().nodesWith(storage).isEmpty();
  }

  /** Reports eligible nodes that did not respond, because they may have the data. */
  private void checkResponses(String subject, List<Storage> storage, Set<NodeId> eligible) {
    List<NodeId> silent = nodes.unresponsive(eligible);
    List<String> unknown =
        storage.stream().filter(Storage::autoCreated).map(Storage::describe).distinct().toList();
    if (!silent.isEmpty() && !unknown.isEmpty()) {
      findings.refuseOrWarn(
          checks.usesComposeFormat(),
          subject,
          "%s, and may have %s; bring it back or drain it, or %s"
              .formatted(
                  nodes.noResponseMessage(silent), NodeFacts.joinFirstFew(unknown), LABEL_HINT));
    }
  }

  /** Picks deterministically, preferring an active node, then the one where Compose would run. */
  private Optional<NodeId> preferred(Set<NodeId> candidates, String subject) {
    Set<NodeId> withFiles = nodes.inventories().nodesWith(checks.origin().directory());
    return candidates.stream()
        .min(
            Comparator.comparing(
                    (NodeId id) ->
                        !nodes.inventories().byNode().containsKey(id) || !nodes.node(id).isActive())
                .thenComparing(id -> !withFiles.contains(id))
                .thenComparing(id -> !id.value().equals(checks.origin().node()))
                .thenComparing(
                    id -> HexFormat.of().formatHex(Sha256.of(subject + nodes.name(id)))));
  }

  private ServiceStep pinTo(ServiceStep step, NodeId host) {
    ServiceSpec spec = checks.spec(step);
    int eligible = nodes.eligible(spec).size();
    if (!nodes.view().supports(Feature.DATA_HOSTS)) { // an upgrade of the swarm is unfinished
      if (eligible > 1) {
        findings.refuseOrWarn(
            checks.usesComposeFormat()
                && locations()
                    .localStorage(step)
                    .anyMatch(each -> !locations().nodesWith(each).isEmpty()),
            step.name(),
            "it may start away from its data until the upgrade is finished; constrain it to "
                + nodes.name(host));
      }
      return step;
    }
    if (eligible > 1) {
      findings.note(
          step.name(),
          "stays on %s, with its %s"
              .formatted(
                  nodes.name(host),
                  locations().localStorage(step).findAny().isPresent()
                      ? "volumes and directories"
                      : "project"));
    }
    return step.withSpec(spec.withLabel(DataHosts.LABEL, nodes.labelValue(host)));
  }

  private boolean needsPlacement(ServiceStep step) {
    return Storage.addedBy(step).stream().anyMatch(Storage::local)
        || (step.action() == ServiceStep.Action.CREATE
            && (!AnonymousVolumes.listedInLabel(checks.spec(step).labels()).isEmpty()
                || staysWithProject(step)));
  }

  /** Whether the service replaces Compose containers on one node, and may run on that node. */
  private boolean staysWithProject(ServiceStep step) {
    Set<NodeId> composeNodes = ComposeProject.nodesOf(project.replacedBy(step));
    return checks.replacesProject()
        && checks.usesComposeFormat()
        && composeNodes.size() == 1
        && nodes.eligible(checks.spec(step)).containsAll(composeNodes)
        && !isSpread(List.of(step));
  }

  /** Returns the nodes that have the service's volumes ("homes"), else those in its label. */
  private Set<NodeId> fixedNodes(ServiceStep step) {
    ServiceSpec spec = checks.spec(step);
    Set<NodeId> homes =
        nodes.view().shared().homes().of(step.name()).values().stream()
            .flatMap(
                slot ->
                    slot
                        .homesOf(LocalVolumes.allDataSources(DeclaredSpec.taskTemplate(spec)))
                        .stream())
            .filter(home -> !home.isNamed()) // Skips homes that only a label declares.
            .map(SlotData.Home::node)
            .filter(nodes.eligible(spec)::contains)
            .collect(Collectors.toSet());
    return homes.isEmpty()
        ? union(DataHosts.of(spec).values().stream().distinct().map(nodes::named))
        : homes;
  }

  /** Whether a re-created service must be pinned, so that new replicas join its old volumes. */
  private boolean isRecreated(ServiceStep step, List<ServiceStep> group) {
    return step.action() == ServiceStep.Action.CREATE
        && checks.usesComposeFormat()
        && !hasHostLabel(List.of(step))
        && !isSpread(group)
        && needsPinning(group, locations().localStorage(step).toList());
  }

  private boolean hasHostLabel(List<ServiceStep> toPlace) {
    return toPlace.stream().anyMatch(step -> checks.spec(step).label(DataHosts.LABEL).isPresent());
  }

  /** Whether the scheduler alone would not keep the services on the node with their storage. */
  private boolean needsPinning(List<ServiceStep> group, List<Storage> storage) {
    return group.size() > 1
        || !isSingleReplica(group.getFirst())
        || storage.stream().anyMatch(each -> each.isPath() || !each.writable());
  }

  private boolean isSingleReplica(ServiceStep step) {
    return checks.spec(step).replicas().orElse(1L) <= 1;
  }

  /** Whether the files ask for replicas on several nodes. */
  private boolean isSpread(List<ServiceStep> group) {
    return group.stream()
        .filter(step -> !isSingleReplica(step))
        .flatMap(
            step ->
                Stream.<Placement>ofNullable(
                    DeclaredSpec.taskTemplate(checks.spec(step)).placement()))
        .anyMatch(
            it ->
                it.maxReplicas() > 0 || (it.preferences() != null && !it.preferences().isEmpty()));
  }

  private StorageLocations locations() {
    return new StorageLocations(checks, nodes);
  }

  private static Set<NodeId> union(Stream<Set<NodeId>> sets) {
    return sets.flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
  }
}
