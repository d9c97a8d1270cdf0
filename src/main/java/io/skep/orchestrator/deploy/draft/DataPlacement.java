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
 * storage get the same node. A service that is taken over stays on its Compose project's host,
 * which may have the only copy of its image.
 */
record DataPlacement(NodeChecks plan, NodeFacts nodes, ComposeProject project, Remarks remarks) {
  private static final String CHOOSE =
      "name the node with the label %s, or set %s=freely if any will do"
          .formatted(DataHosts.LABEL, DataPolicy.LABEL);

  /** Returns the steps with the label added where it is needed. */
  List<ServiceStep> placed(List<ServiceStep> steps) {
    Map<String, NodeId> hosts = new HashMap<>();
    for (List<ServiceStep> group : data().groups(steps)) {
      List<ServiceStep> movers = group.stream().filter(this::moves).toList();
      if (!movers.isEmpty()) {
        host(group, movers)
            .ifPresent(
                host ->
                    movers.stream()
                        .filter(step -> fixed(step).isEmpty() || isBack(step, group))
                        .forEach(step -> hosts.put(step.name(), host)));
      }
    }
    return steps.stream()
        .map(
            step ->
                Optional.ofNullable(hosts.get(step.name())).map(it -> tied(step, it)).orElse(step))
        .toList();
  }

  /** Returns the node for the group's services to place; empty if none is needed or none fits. */
  private Optional<NodeId> host(List<ServiceStep> group, List<ServiceStep> movers) {
    String who = movers.stream().map(ServiceStep::name).collect(Collectors.joining(", "));
    Set<NodeId> eligible = data().eligible(group);
    Set<NodeId> fixed = union(group.stream().map(this::fixed));
    Set<NodeId> candidates = new TreeSet<>(fixed.isEmpty() ? eligible : fixed);
    List<Storage> storage =
        movers.stream()
            .flatMap(
                step ->
                    data()
                        .local(step)
                        .filter(it -> fixed.isEmpty() || Storage.newIn(step).contains(it)))
            .toList();
    List<Storage> found = storage.stream().filter(each -> !data().having(each).isEmpty()).toList();
    Set<NodeId> composed =
        union(
            movers.stream()
                .filter(step -> step.from() == null)
                .map(step -> ComposeProject.nodesOf(project.of(step))));
    found.forEach(each -> candidates.retainAll(data().having(each)));
    if (composed.size() == 1 && !isChosen(movers)) {
      candidates.retainAll(composed);
    }
    if (eligible.isEmpty()) {
      return Optional.empty(); // The deployment's simulation reports why no node fits.
    }
    if (candidates.isEmpty()) {
      if (!isChosen(movers) || !fixed.isEmpty()) {
        apart(who, found, composed, fixed.isEmpty() ? eligible : fixed, !fixed.isEmpty(), movers);
      }
      return Optional.empty();
    }
    if (!fixed.isEmpty()) {
      return Optional.of(fixed).filter(it -> it.size() == 1).map(it -> it.iterator().next());
    }
    if (isChosen(movers)) {
      return Optional.empty();
    }
    if (found.isEmpty() && composed.isEmpty()) {
      requireAnswers(who, storage, eligible);
      return plan.isCompose() && sharesOrBinds(group, storage) && !isSpread(group)
          ? preferred(candidates, who)
          : Optional.empty();
    }
    if (composed.isEmpty() && !data().isOfCompose(found)) {
      // The data found may be stale, unless it is a path in the project's directory.
      requireAnswers(
          who,
          storage.stream().filter(it -> it.writable() && !isBesideFiles(it)).toList(),
          eligible);
    }
    return withData(who, group, storage, eligible, data().ownOfCompose(found, candidates));
  }

  private Optional<NodeId> withData(
      String who,
      List<ServiceStep> group,
      List<Storage> storage,
      Set<NodeId> eligible,
      Set<NodeId> candidates) {
    List<Storage> found = storage.stream().filter(each -> !data().having(each).isEmpty()).toList();
    boolean isEverywhere = candidates.equals(eligible);
    if (!plan.isCompose() || isSpread(group)) {
      boolean isClear = candidates.size() == 1 && group.stream().allMatch(this::isSingle);
      if (!isEverywhere && !isClear) {
        remarks.refuseIf(
            plan.isCompose() || data().isOfCompose(found),
            who,
            "%s, but it may start on other nodes; %s".formatted(data().where(found), CHOOSE));
      }
      return isEverywhere || !isClear ? Optional.empty() : preferred(candidates, who);
    }
    if (candidates.size() == 1) {
      return isEverywhere && !sharesOrBinds(group, storage)
          ? Optional.empty()
          : preferred(candidates, who);
    }
    // A path that every node has is on a shared file system, or part of the hosts' setup.
    List<Storage> unclear =
        found.stream()
            .filter(
                each ->
                    each.writable()
                        && !(each.isPath() && data().having(each).containsAll(eligible)))
            .toList();
    if (!unclear.isEmpty()) {
      remarks.refuse(
          who,
          "%s, and it is not known which has the data; %s"
              .formatted(data().where(unclear), CHOOSE));
      return Optional.empty();
    }
    return isEverywhere && storage.stream().noneMatch(Storage::writable)
        ? Optional.empty()
        : preferred(candidates, who);
  }

  private void apart(
      String who,
      List<Storage> found,
      Set<NodeId> composed,
      Set<NodeId> allowed,
      boolean isFixed,
      List<ServiceStep> movers) {
    String places =
        Stream.of(
                data().where(found),
                composed.isEmpty() ? "" : "Compose has run it on " + nodes.names(composed))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(", "));
    // Only warn if the user has chosen the node, and it can create the missing storage.
    boolean isMeant = isChosen(movers) && found.stream().allMatch(Storage::created);
    remarks.refuseIf(
        (plan.isCompose() || !composed.isEmpty() || data().isOfCompose(found))
            && !isMeant
            && Collections.disjoint(allowed, nodes.answers().old()),
        who,
        "%s, and it %s %s; its data must be on one node that its constraints allow; name that with the label %s, or label it %s=freely to start without them"
            .formatted(
                places,
                isFixed ? "belongs on" : "may run on",
                nodes.names(allowed),
                DataHosts.LABEL,
                DataPolicy.LABEL));
  }

  private boolean isBesideFiles(Storage storage) {
    return plan.isRelative(storage.source()) && !data().having(storage).isEmpty();
  }

  /** Reports eligible nodes that did not respond, because they may have the data. */
  private void requireAnswers(String who, List<Storage> storage, Set<NodeId> eligible) {
    List<NodeId> silent = nodes.silent(eligible);
    List<String> unknown =
        storage.stream().filter(Storage::created).map(Storage::words).distinct().toList();
    if (!silent.isEmpty() && !unknown.isEmpty()) {
      remarks.refuseIf(
          plan.isCompose(),
          who,
          "%s, and may have %s; bring it back or drain it, or %s"
              .formatted(nodes.silence(silent), NodeFacts.some(unknown), CHOOSE));
    }
  }

  /** Picks a node deterministically, preferring the one on which Compose would run. */
  private Optional<NodeId> preferred(Set<NodeId> candidates, String who) {
    Set<NodeId> withFiles = nodes.answers().nodesWith(plan.origin().directory());
    return candidates.stream()
        .min(
            Comparator.comparing(
                    (NodeId id) ->
                        !nodes.answers().found().containsKey(id) || !nodes.node(id).isActive())
                .thenComparing(id -> !withFiles.contains(id))
                .thenComparing(id -> !id.value().equals(plan.origin().node()))
                .thenComparing(id -> HexFormat.of().formatHex(Sha256.of(who + nodes.name(id)))));
  }

  private ServiceStep tied(ServiceStep step, NodeId host) {
    ServiceSpec spec = plan.spec(step);
    int eligible = nodes.eligible(spec).size();
    if (!nodes.view().allows(Feature.DATA_HOSTS)) {
      if (eligible > 1) {
        remarks.refuseIf(
            plan.isCompose() && data().local(step).anyMatch(each -> !data().having(each).isEmpty()),
            step.name(),
            "it may start away from its data until the upgrade is finished; constrain it to "
                + nodes.name(host));
      }
      return step;
    }
    if (eligible > 1) {
      remarks.note(
          step.name(),
          "stays on %s, with its %s"
              .formatted(
                  nodes.name(host),
                  data().local(step).findAny().isPresent()
                      ? "volumes and directories"
                      : "project"));
    }
    return step.withSpec(spec.withLabel(DataHosts.LABEL, nodes.inLabel(host)));
  }

  private boolean moves(ServiceStep step) {
    return Storage.newIn(step).stream().anyMatch(Storage::local)
        || (step.action() == ServiceStep.Action.CREATE
            && (!AnonymousVolumes.adopted(plan.spec(step).labels()).isEmpty() || stays(step)));
  }

  /** Whether the service replaces Compose containers on one node, and may run on that node. */
  private boolean stays(ServiceStep step) {
    Set<NodeId> composed = ComposeProject.nodesOf(project.of(step));
    return plan.takesOver()
        && plan.isCompose()
        && composed.size() == 1
        && nodes.eligible(plan.spec(step)).containsAll(composed)
        && !isSpread(List.of(step));
  }

  /** Returns the nodes to which the service is already tied by its slots' volumes or its label. */
  private Set<NodeId> fixed(ServiceStep step) {
    ServiceSpec spec = plan.spec(step);
    Set<NodeId> homes =
        nodes.view().shared().homes().of(step.name()).values().stream()
            .flatMap(slot -> slot.of(LocalVolumes.withHomes(DeclaredSpec.task(spec))).stream())
            .filter(home -> !home.isNamed())
            .map(SlotData.Home::node)
            .filter(nodes.eligible(spec)::contains)
            .collect(Collectors.toSet());
    return homes.isEmpty()
        ? union(DataHosts.of(spec).values().stream().distinct().map(nodes::named))
        : homes;
  }

  /** Whether a removed service returns to its volumes, and any extra slots must join them. */
  private boolean isBack(ServiceStep step, List<ServiceStep> group) {
    return step.action() == ServiceStep.Action.CREATE
        && plan.isCompose()
        && !isChosen(List.of(step))
        && !isSpread(group)
        && sharesOrBinds(group, data().local(step).toList());
  }

  private boolean isChosen(List<ServiceStep> movers) {
    return movers.stream().anyMatch(step -> plan.spec(step).label(DataHosts.LABEL).isPresent());
  }

  /** Whether the scheduler alone would not keep the services on the node with their storage. */
  private boolean sharesOrBinds(List<ServiceStep> group, List<Storage> storage) {
    return group.size() > 1
        || !isSingle(group.getFirst())
        || storage.stream().anyMatch(each -> each.isPath() || !each.writable());
  }

  private boolean isSingle(ServiceStep step) {
    return plan.spec(step).replicas().orElse(1L) <= 1;
  }

  /** Whether the files ask for replicas on several nodes. */
  private boolean isSpread(List<ServiceStep> group) {
    return group.stream()
        .filter(step -> !isSingle(step))
        .flatMap(
            step -> Stream.<Placement>ofNullable(DeclaredSpec.task(plan.spec(step)).placement()))
        .anyMatch(
            it ->
                it.maxReplicas() > 0 || (it.preferences() != null && !it.preferences().isEmpty()));
  }

  private FoundData data() {
    return new FoundData(plan, nodes);
  }

  private static Set<NodeId> union(Stream<Set<NodeId>> sets) {
    return sets.flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
  }
}
