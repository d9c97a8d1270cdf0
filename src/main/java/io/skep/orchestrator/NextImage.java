package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.BlockedNodes;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The image that a rolling update or rollback is about to need, so that nodes can pre-pull it, and
 * the nodes of the tasks that have yet to get it, lowest slot (replica number) first.
 */
public record NextImage(String image, List<NodeId> nodes) {
  public NextImage {
    nodes = List.copyOf(nodes);
  }

  /** Returns the service's next image; empty unless an update or rollback is in progress. */
  public static Optional<NextImage> of(SwarmView view, ServiceId id) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    TaskSpec template = service == null ? null : service.spec().taskTemplate();
    String image = imageOf(template);
    if (service == null
        || template == null
        || image == null
        || !mayPrePull(template, image)
        || PinnedImage.of(image).isPresent() // deployed by ID, in no registry
        || service.hasNoOpenUpdate() // none is running or paused
        || service.hasPausedUpdate()) {
      return Optional.empty();
    }
    List<Task> desiredTasks =
        view.tasksOf(id).stream()
            .flatMap(task -> view.task(task).stream())
            .map(Versioned::value)
            .filter(task -> task.desired().compareTo(TaskState.RUNNING) <= 0)
            .toList();
    Set<Slot> updatedSlots =
        desiredTasks.stream()
            .filter(task -> image.equals(imageOf(task.spec())))
            .map(NextImage::slotOf)
            .collect(Collectors.toSet());
    List<NodeId> nodes =
        desiredTasks.stream()
            .filter(task -> !updatedSlots.contains(slotOf(task)))
            .sorted(Comparator.comparing(NextImage::slotOf, SlotTasks.ORDER))
            .flatMap(task -> Stream.ofNullable(task.nodeId()))
            .distinct()
            .filter(node -> mayRun(view, node, template))
            .toList();
    return Optional.of(new NextImage(image, nodes));
  }

  /** A tag without a digest needs ALWAYS, as pulling it would replace the node's own image. */
  private static boolean mayPrePull(TaskSpec template, String image) {
    return switch (PullPolicy.of(template).orElse(PullPolicy.ALWAYS)) {
      case ALWAYS -> true;
      // TAKEN_OVER: like MISSING, for a service that has replaced Compose containers
      case MISSING, TAKEN_OVER -> image.contains("@");
      case NEVER -> false;
    };
  }

  private static boolean mayRun(SwarmView view, NodeId id, TaskSpec template) {
    return view.node(id)
        .map(Versioned::value)
        .filter(node -> node.isReady() && node.isActive())
        // false: ignores the node's problems that block only tasks with networks
        .filter(node -> BlockedNodes.preventingStart(node, false).findAny().isEmpty())
        .filter(node -> Eligibility.meetsConstraints(id, node, template.placement()))
        .isPresent();
  }

  private static Slot slotOf(Task task) {
    return new Slot(task.serviceId(), task.slot(), task.slot() == 0 ? task.nodeId() : null);
  }

  private static @Nullable String imageOf(@Nullable TaskSpec spec) {
    ContainerSpec container = spec == null ? null : spec.containerSpec();
    return container == null ? null : container.image();
  }
}
