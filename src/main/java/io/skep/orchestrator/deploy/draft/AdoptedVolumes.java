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
import io.skep.orchestrator.deploy.Holdings;
import io.skep.orchestrator.deploy.draft.NodeFacts.Placed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Labels a service so that it reuses the anonymous volumes of earlier containers: those of a
 * Compose project that it takes over, or its own from before it was set to keep such volumes.
 */
record AdoptedVolumes(NodeFacts nodes, ComposeProject project, Remarks remarks) {
  /** Whether the step makes an existing service start keeping its anonymous volumes. */
  static boolean beginsToKeep(ServiceStep step) {
    return step.specs()
        .map(spec -> AnonymousVolumes.areKept(spec.labels()))
        .toList()
        .equals(List.of(false, true));
  }

  ServiceStep addTo(ServiceStep step) {
    if (beginsToKeep(step)) {
      return ofOwnTasks(step, requireNonNull(step.to()).spec());
    }
    if (step.action() != ServiceStep.Action.CREATE || !project.plan().takesOver()) {
      return step;
    }
    ServiceSpec spec = requireNonNull(step.to()).spec();
    List<Placed> containers =
        project.of(step).stream()
            .sorted(Comparator.comparingLong(it -> it.container().slot()))
            .toList();
    List<Adopted> adopted = new ArrayList<>();
    for (int i = 0; i < containers.size(); i++) {
      // Compose's numbers may have gaps. Replicas count from 1, and the slots of a job from 0.
      long slot = spec.isGlobal() ? 0 : spec.runsToCompletion() ? i : i + 1L;
      project
          .anonymous(step, containers.get(i).container())
          .forEach(mount -> adopted.add(new Adopted(slot, mount.target(), mount.source())));
    }
    return adopted.isEmpty() ? step : step.withSpec(adopting(step, spec, adopted));
  }

  private ServiceStep ofOwnTasks(ServiceStep step, ServiceSpec spec) {
    List<Adopted> adopted = new ArrayList<>();
    Map<Long, String> hosts = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (Placed each : newestFirst(step)) {
      long slot = each.container().slot();
      if (seen.add(spec.isGlobal() ? each.node().value() : "" + slot)) {
        for (Mounted mount : each.container().mounts()) {
          if (mount.anonymous()) {
            adopted.add(new Adopted(slot, mount.target(), mount.source()));
            hosts.put(slot, nodes.inLabel(each.node()));
          }
        }
      }
    }
    requireAnswers(step, spec);
    if (adopted.isEmpty()) {
      return step;
    }
    ServiceSpec next = adopting(step, spec, adopted);
    return step.withSpec(
        spec.isGlobal()
                || spec.label(DataHosts.LABEL).isPresent()
                || nodes.eligible(spec).size() < 2
            ? next
            : next.withLabel(DataHosts.LABEL, DataHosts.value(hosts)));
  }

  private List<Placed> newestFirst(ServiceStep step) {
    List<Placed> containers = nodes.containers();
    return nodes.view().tasksOf(step.id()).stream()
        .sorted(Comparator.comparingLong(id -> -nodes.view().task(id).orElseThrow().createdIndex()))
        .flatMap(
            id ->
                containers.stream().filter(it -> it.container().name().endsWith("." + id.value())))
        .sorted(Comparator.comparing(each -> !each.container().running()))
        .toList();
  }

  /** Reports nodes that are up but did not respond, because their tasks' volumes would be lost. */
  private void requireAnswers(ServiceStep step, ServiceSpec spec) {
    List<NodeId> slow =
        nodes.silent(
            nodes.view().tasksOf(step.id()).stream()
                .map(id -> nodes.view().task(id).orElseThrow().value())
                .filter(task -> task.isRunnable())
                .flatMap(task -> Stream.ofNullable(task.nodeId()))
                .filter(id -> nodes.view().node(id).isPresent() && !nodes.node(id).isDown())
                .distinct()
                .toList());
    if (!slow.isEmpty()) {
      remarks.refuseIf(
          Holdings.mounts(spec.taskTemplate()).anyMatch(Mount::lacksName),
          step.name(),
          "its tasks would lose their anonymous volumes, as %s; bring it back, or drain it"
              .formatted(nodes.silence(slow)));
    }
  }

  private ServiceSpec adopting(ServiceStep step, ServiceSpec spec, List<Adopted> adopted) {
    remarks.note(
        step.name(),
        "keeps the anonymous volume at "
            + NodeFacts.some(adopted.stream().map(Adopted::target).distinct().toList()));
    return spec.withLabel(AnonymousVolumes.LABEL, AnonymousVolumes.value(adopted));
  }
}
