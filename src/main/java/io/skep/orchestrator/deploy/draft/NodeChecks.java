package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges;
import io.skep.model.inventory.Inventories;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.ProjectOrigin;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks a draft (a planned deployment) against the volumes, paths, ports and containers on the
 * nodes. Queries only what the changes mount and publish, which their author is allowed to use.
 *
 * <p>{@code origin} is where the client read the stack's files. With {@code replacesProject} (a
 * "takeover"), the stack replaces a Compose project, whose containers are then stopped. "Foreign"
 * containers and networks are outside the swarm. A service "adopts" the anonymous volumes of
 * earlier containers. An "orphan" is a service that is in the stack but not in its files.
 */
public record NodeChecks(
    Draft draft, ProjectOrigin origin, boolean replacesProject, Set<Hidden> hiddenFromAuthor) {
  /** What the deployment's author may not see or use, beyond what the stack itself names. */
  public enum Hidden {
    CONTAINERS,
    VOLUMES,
    /** Some of the stack's current services. */
    SERVICES
  }

  /** Returns the query for the nodes, which is empty if the draft is already refused. */
  public InventoryQuery query() {
    if (draft.spec().undoes() != null) {
      return TakeOverUndoCheck.query(draft); // the draft undoes an earlier deployment
    }
    List<ServiceStep> steps = draft.problems().isEmpty() ? createAndUpdateSteps() : List.of();
    List<Storage> storage =
        steps.stream()
            .filter(step -> !Storage.addedBy(step).isEmpty())
            .flatMap(step -> Storage.of(spec(step)).stream())
            .toList();
    List<String> volumes =
        storage.stream().filter(it -> !it.isPath()).map(Storage::source).toList();
    List<String> paths = storage.stream().filter(Storage::isPath).map(Storage::source).toList();
    boolean needsProject =
        draft.problems().isEmpty()
            && (replacesProject
                || !storage.isEmpty()
                || steps.stream().anyMatch(it -> it.from() == null));
    return new InventoryQuery(
        concat(volumes, volumes.stream().flatMap(it -> composeVolumeName(it).stream()).toList()),
        concat(
            paths,
            paths.stream().anyMatch(this::isUnderProject)
                ? List.of(origin.directory())
                : List.of()),
        steps.stream()
            .flatMap(ForeignContainers::newPorts)
            .map(ForeignContainers::portKey)
            .toList(),
        needsProject ? projects() : List.of(),
        steps.stream()
            .filter(AdoptedVolumes::startsKeepingVolumes)
            .map(it -> it.id().value())
            .toList(),
        concat(
            steps.stream().flatMap(step -> MissingNetworks.expectedOnHost(spec(step))).toList(),
            draft.changes().networks().stream()
                .filter(_ -> !steps.isEmpty())
                .flatMap(
                    it ->
                        Stream.concat(
                            Stream.of(it.object().name()), ForeignNetworks.declaredSubnets(it)))
                .toList()),
        replacesProject && needsProject);
  }

  /** Adds the findings, the labels that pin services to their data, and the containers to stop. */
  public Draft completeDraft(Inventories answers) {
    Draft checked = runChecks(answers);
    DraftFindings findings = new DraftFindings();
    VolumeChecks.splitVolumeWarnings(checked).forEach(findings.warnings::add);
    Draft result = findings.addTo(checked, checked.changes());
    return hiddenFromAuthor.contains(Hidden.SERVICES)
        ? result.withoutWarnings(StackDraft::isOrphanWarning)
        : result;
  }

  private Draft runChecks(Inventories answers) {
    if (query().hasNoCriteria()) {
      return draft;
    }
    NodeFacts nodes = new NodeFacts(draft.view(), answers);
    if (draft.spec().undoes() != null) {
      return TakeOverUndoCheck.check(draft, nodes);
    }
    DraftFindings findings = new DraftFindings();
    if (!answers.unsupported().isEmpty()) {
      findings.refuseOrWarn(
          replacesProject && answers.byNode().isEmpty(),
          nodes.names(answers.unsupported()),
          "not asked for volumes, containers and ports, as an earlier release of Skep runs there");
    }
    ComposeProject project = ComposeProject.find(this, nodes, findings);
    project.check();
    new ForeignContainers(this, nodes, project, findings).check();
    new ForeignNetworks(this, nodes, project, findings).check();
    new SharedNetworkChecks(this, nodes, project, findings).check();
    new MissingStorage(this, nodes, findings).check();
    new MissingNetworks(this, nodes, findings).check();
    List<ServiceStep> withAdopted =
        draft.changes().services().stream()
            .map(new AdoptedVolumes(nodes, project, findings)::addTo)
            .toList();
    StackChanges changes =
        draft
            .changes()
            .withServices(new DataPlacement(this, nodes, project, findings).place(withAdopted))
            .withContainers(project.stopSteps(), List.of());
    return findings.addTo(draft, changes);
  }

  /** Whether the files are read as Compose files. Stack files may do whatever Swarm allows. */
  boolean usesComposeFormat() {
    String format = draft.spec().format();
    return format != null && !format.equals("stack");
  }

  boolean mayNameContainers() {
    return replacesProject || !hiddenFromAuthor.contains(Hidden.CONTAINERS);
  }

  /** Returns the names and the directory that may identify the Compose project, best first. */
  List<String> projects() {
    return Stream.of(draft.spec().stack(), origin.name(), origin.directory())
        .filter(each -> mayNameContainers() && !each.isEmpty())
        .toList();
  }

  /** Returns the name that Compose would give the stack's volume; empty if it is the same. */
  List<String> composeVolumeName(String volume) {
    String stack = draft.spec().stack();
    return volume.startsWith(stack + "_")
            && !origin.name().isEmpty()
            && !origin.name().equals(stack)
            && !hiddenFromAuthor.contains(Hidden.VOLUMES)
        ? List.of(origin.name() + volume.substring(stack.length()))
        : List.of();
  }

  boolean isUnderProject(String path) {
    return origin.directory().startsWith("/") && path.startsWith(origin.directory() + "/");
  }

  List<ServiceStep> createAndUpdateSteps() {
    return draft.changes().services().stream().filter(step -> step.to() != null).toList();
  }

  /** Returns the service's spec after the step, which must not be a removal. */
  ServiceSpec spec(ServiceStep step) {
    return step.changesService()
        ? requireNonNull(step.to()).spec()
        : draft.view().service(step.id()).orElseThrow().value().spec();
  }

  private static List<String> concat(Collection<String> some, Collection<String> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }
}
