package io.skep.agent.container;

import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.OneOffNames;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which running container blocks a task from starting, so that each slot (replica of a
 * service) has a single writer on its local volumes. A container that the managers want to keep
 * running, such as the old task of a start-first update, never blocks the task.
 *
 * @param isDesired whether the managers want this node to run the task with a given ID
 * @param formerNodes earlier node identities of this host, whose containers are being stopped
 */
public record SingleWriterRule(Predicate<String> isDesired, Set<String> formerNodes) {
  enum Owner {
    THIS_NODE,
    FORMER_NODE,
    /** Another swarm, or a user of the Docker Engine. */
    OTHER
  }

  /** A container that must stop first, and those of the task's volumes that it writes to. */
  public record Blocker(ContainerSummary container, Owner owner, List<String> sharedVolumes) {
    public String message() {
      String id = container.id().substring(0, Math.min(12, container.id().length()));
      String shared =
          sharedVolumes.isEmpty()
              ? ""
              : ", as both would write to volume " + String.join(", ", sharedVolumes);
      return "waiting for container %s (%s) to stop%s"
              .formatted(container.label(TaskLabels.TASK_NAME), id, shared)
          + switch (owner) {
            case THIS_NODE -> "";
            case FORMER_NODE -> "; an earlier node has left it on this host, and Skep stops it";
            case OTHER ->
                "; it is not this node's, so Skep leaves it alone: stop it there with docker stop "
                    + id;
          };
    }
  }

  /** Whether the task can be blocked at all. A one-off task ({@code skep run}) cannot. */
  public static boolean appliesTo(AssignedTask task) {
    ContainerSpec spec = task.spec().containerSpec();
    return !OneOffNames.isOneOff(task.serviceId())
        && (needsExclusiveSlot(task)
            || SlotVolumes.keepsAnonymousVolumes(task)
            || (spec != null && spec.mounts() != null && !spec.mounts().isEmpty()));
  }

  public Optional<Blocker> findBlocker(AssignedTask task, List<ContainerSummary> containers) {
    List<String> volumes =
        Stream.concat(namedVolumes(task).stream(), anonymousVolumes(task, containers))
            .distinct()
            .toList();
    return containers.stream()
        .filter(ContainerSummary::running)
        .map(
            each ->
                new Blocker(
                    each,
                    owner(task, each),
                    volumes.stream().filter(each.writableVolumes()::contains).toList()))
        .filter(each -> appliesTo(task) && blocks(task, each))
        .findFirst();
  }

  /**
   * Whether the container was left by a former node and must be stopped. A container with cluster
   * (CSI) volumes keeps running until the leader reclaims those volumes.
   */
  boolean isLeftOver(ContainerSummary container) {
    return formerNodes.contains(container.label(TaskLabels.NODE_ID))
        && container.label(TaskLabels.CLUSTER_VOLUMES).isEmpty();
  }

  private Owner owner(AssignedTask task, ContainerSummary container) {
    String node = container.label(TaskLabels.NODE_ID);
    if (node.equals(task.nodeId().value())) {
      return Owner.THIS_NODE;
    }
    return isLeftOver(container) ? Owner.FORMER_NODE : Owner.OTHER;
  }

  private boolean blocks(AssignedTask task, Blocker candidate) {
    ContainerSummary container = candidate.container();
    String id = container.label(TaskLabels.TASK_ID);
    boolean sharesVolume = !candidate.sharedVolumes().isEmpty();
    return switch (candidate.owner()) {
      case THIS_NODE ->
          (sharesVolume || needsExclusiveSlot(task))
              && belongsToSlot(task, container)
              && !id.equals(task.id().value())
              && !isDesired.test(id);
      case FORMER_NODE ->
          sharesVolume || container.label(TaskLabels.SERVICE_NAME).equals(task.serviceName());
      case OTHER -> sharesVolume && belongsToSlot(task, container);
    };
  }

  /**
   * Whether the container belongs to the task's slot. Compares names, not IDs, because a re-created
   * service gets a new ID but reuses its volumes.
   */
  private static boolean belongsToSlot(AssignedTask task, ContainerSummary container) {
    // a global task is named after its node
    String slot = task.slot() == 0 ? container.label(TaskLabels.NODE_ID) : "" + task.slot();
    return container.label(TaskLabels.TASK_NAME).startsWith(task.serviceName() + "." + slot + ".");
  }

  private static List<String> namedVolumes(AssignedTask task) {
    try {
      return LocalVolumes.writable(task.spec()).stream()
          .map(source -> TaskTemplates.expandText(task, source))
          .toList();
    } catch (TemplateException e) {
      return List.of(); // The task is rejected when its container is created.
    }
  }

  /** Returns the slot's anonymous volumes; their names are read from the task's own container. */
  private static Stream<String> anonymousVolumes(
      AssignedTask task, List<ContainerSummary> containers) {
    return containers.stream()
        .filter(each -> each.label(TaskLabels.TASK_ID).equals(task.id().value()))
        .flatMap(own -> own.writableVolumes().stream().sorted())
        .filter(volume -> AnonymousVolumes.isAnonymousVolume(volume, task.serviceName()));
  }

  /**
   * Whether the task needs something that the slot's previous task holds: a fixed host port or, if
   * the service behaves as under Docker Compose, that task's IP addresses and container.
   */
  private static boolean needsExclusiveSlot(AssignedTask task) {
    return hasHostPort(task) || ComposeService.hasComposeBehaviour(task.spec());
  }

  private static boolean hasHostPort(AssignedTask task) {
    List<PortConfig> ports = task.endpoint() == null ? null : task.endpoint().ports();
    return ports != null
        && ports.stream()
            .anyMatch(port -> PublishMode.HOST.is(port.publishMode()) && port.publishedPort() != 0);
  }
}
