package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.inventory.FoundContainer.Mounted;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.AnonymousVolumes.Adopted;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.Mount;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.orchestrator.deploy.draft.NodeFacts.NodeContainer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Labels a service so that it reuses ("adopts") the anonymous volumes of earlier containers: those
 * of a Compose project that it takes over, or its own from before it was set to keep such volumes.
 * A step is a deployment's change to one service; its {@code specs()} are those before and after.
 */
record AdoptedVolumes(NodeFacts nodes, ComposeProject project, DraftFindings findings) {
  /** Whether the step makes an existing service start keeping its anonymous volumes. */
  static boolean startsKeepingVolumes(ServiceStep step) {
    return step.specs()
        .map(spec -> AnonymousVolumes.areRetained(spec.labels()))
        .toList()
        .equals(List.of(false, true));
  }

  ServiceStep addTo(ServiceStep step) {
    if (startsKeepingVolumes(step)) {
      return adoptFromOwnTasks(step, requireNonNull(step.to()).spec());
    }
    if (step.action() != ServiceStep.Action.CREATE || !project.checks().replacesProject()) {
      return step;
    }
    ServiceSpec spec = requireNonNull(step.to()).spec();
    List<NodeContainer> containers =
        project.replacedBy(step).stream()
            .sorted(Comparator.comparingLong(it -> it.container().slot()))
            .toList();
    List<Adopted> adopted = new ArrayList<>();
    for (int i = 0; i < containers.size(); i++) {
      // Compose's numbers may have gaps. Replicas count from 1, and the slots of a job from 0.
      long slot = spec.isGlobal() ? 0 : spec.runsToCompletion() ? i : i + 1L;
      project
          .anonymousVolumes(step, containers.get(i).container())
          .forEach(mount -> adopted.add(new Adopted(slot, mount.target(), mount.source())));
    }
    return adopted.isEmpty() ? step : step.withSpec(withAdopted(step, spec, adopted));
  }

  private ServiceStep adoptFromOwnTasks(ServiceStep step, ServiceSpec spec) {
    List<Adopted> adopted = new ArrayList<>();
    Map<Long, String> hosts = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (NodeContainer each : newestFirst(step)) {
      long slot = each.container().slot();
      if (seen.add(spec.isGlobal() ? each.node().value() : "" + slot)) { // one container per slot
        for (Mounted mount : each.container().mounts()) {
          if (mount.anonymous()) {
            adopted.add(new Adopted(slot, mount.target(), mount.source()));
            hosts.put(slot, nodes.labelValue(each.node()));
          }
        }
      }
    }
    checkResponses(step, spec);
    if (adopted.isEmpty()) {
      return step;
    }
    // The label DataHosts.LABEL tells the scheduler which host has each slot's volumes.
    ServiceSpec next = withAdopted(step, spec, adopted);
    return step.withSpec(
        spec.isGlobal()
                || spec.label(DataHosts.LABEL).isPresent()
                || nodes.eligible(spec).size() < 2
            ? next
            : next.withLabel(DataHosts.LABEL, DataHosts.labelValue(hosts)));
  }

  private List<NodeContainer> newestFirst(ServiceStep step) {
    List<NodeContainer> containers = nodes.containers();
    return nodes.view().tasksOf(step.id()).stream()
        .sorted(Comparator.comparingLong(id -> -nodes.view().task(id).orElseThrow().createdIndex()))
        .flatMap(
            id ->
                containers.stream().filter(it -> it.container().name().endsWith("." + id.value())))
        .sorted(Comparator.comparing(each -> !each.container().running()))
        .toList();
  }

  /** Reports nodes that are up but did not respond, because their tasks' volumes would be lost. */
  private void checkResponses(ServiceStep step, ServiceSpec spec) {
    List<NodeId> unresponsive =
        nodes.unresponsive(
            nodes.view().tasksOf(step.id()).stream()
                .map(id -> nodes.view().task(id).orElseThrow().value())
                .filter(task -> task.isRunnable())
                .flatMap(task -> Stream.ofNullable(task.nodeId()))
                .filter(id -> nodes.view().node(id).isPresent() && !nodes.node(id).isDown())
                .distinct()
                .toList());
    if (!unresponsive.isEmpty()) {
      findings.refuseOrWarn(
          ExclusiveResources.mounts(spec.taskTemplate()).anyMatch(Mount::mountsAnonymousVolume),
          step.name(),
          "its tasks would lose their anonymous volumes, as %s; bring it back, or drain it"
              .formatted(nodes.noResponseMessage(unresponsive)));
    }
  }

  private ServiceSpec withAdopted(ServiceStep step, ServiceSpec spec, List<Adopted> adopted) {
    findings.note(
        step.name(),
        "keeps the anonymous volume at "
            + NodeFacts.joinFirstFew(adopted.stream().map(Adopted::target).distinct().toList()));
    return spec.withLabel(AnonymousVolumes.LABEL, AnonymousVolumes.labelValue(adopted));
  }
}
