package io.skep.orchestrator.image;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.deployment.ImageStep;
import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.ImageWait;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.state.Deployments;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A reason to copy a pinned image (one that is named by its ID and is in no registry) between
 * nodes. Images are copied for no other reason. An object's {@code desiredIndex} is the log index
 * of the event that last changed its spec; a task is "wanted" if it should run.
 */
public sealed interface ImageNeed {
  PinnedImage image();

  /** Returns the log index of the event that caused the need; empty once the need is gone. */
  OptionalLong causeIndex(SwarmView view);

  /** A step of a stack deployment waits until its nodes have the image, and two copies exist. */
  record OfDeployment(DeploymentId id, ImageStep step) implements ImageNeed {
    @Override
    public PinnedImage image() {
      return step.image();
    }

    @Override
    public OptionalLong causeIndex(SwarmView view) {
      Versioned<Deployment> entry = view.shared().deployments().all().get(id);
      return entry != null && ImageSteps.pending(entry.value()).contains(step)
          ? OptionalLong.of(entry.createdIndex())
          : OptionalLong.empty();
    }

    /** Returns the command that finishes the step, or fails the deployment if there is an error. */
    public DeploymentCommand resultCommand(String error) {
      return error.isEmpty()
          ? new DeploymentCommand.FinishStep(
              new DeploymentEvent.StepFinished(step.stepName(), false, null))
          : new DeploymentCommand.FailDeployment(new DeploymentEvent.DeploymentFailed(error, null));
    }
  }

  /** The update to this revision of a service waits until the nodes have the image. */
  record OfUpdate(ServiceId id, long revision, PinnedImage image) implements ImageNeed {
    @Override
    public OptionalLong causeIndex(SwarmView view) {
      return imageWait(view).stream()
          .mapToLong(_ -> view.service(id).orElseThrow().desiredIndex())
          .findAny();
    }

    /** Returns the update's wait for the image; empty once the update no longer waits. */
    public Optional<ImageWait> imageWait(SwarmView view) {
      return ImageWait.of(view, id)
          .filter(_ -> view.service(id).orElseThrow().value().revision() == revision);
    }
  }

  /** Tasks with the image are assigned to the node and have not finished preparing. */
  record OfTasks(NodeId node, PinnedImage image) implements ImageNeed {
    @Override
    public OptionalLong causeIndex(SwarmView view) {
      return view.tasksOn(node).stream()
          .flatMap(id -> view.task(id).stream())
          .filter(task -> of(view, task.value()).equals(Optional.of(this)))
          .mapToLong(Versioned::createdIndex)
          .min();
    }
  }

  /** A service uses the image or would roll back to it, so two nodes should keep a copy. */
  record OfService(ServiceId id, PinnedImage image) implements ImageNeed {
    @Override
    public OptionalLong causeIndex(SwarmView view) {
      return ofServiceImages(view, id)
          .filter(this::equals)
          .mapToLong(_ -> view.service(id).orElseThrow().desiredIndex())
          .findAny();
    }
  }

  /** Returns all needs that block a deployment, an update or a task. */
  static Stream<ImageNeed> all(SwarmView view) {
    return Stream.of(
            ofDeployments(view),
            view.services().keySet().stream().flatMap(id -> of(view, id).stream()),
            view.tasks().values().stream().flatMap(task -> of(view, task.value()).stream()))
        .flatMap(some -> some)
        .distinct();
  }

  /** Returns the needs that an event may have created. */
  static Stream<ImageNeed> createdBy(SwarmView view, LoggedEvent event) {
    if (event.kind() == EntityKind.TASK) {
      return view.task(new TaskId(event.id())).flatMap(task -> of(view, task.value())).stream();
    }
    if (event.kind() == EntityKind.SERVICE) {
      return of(view, new ServiceId(event.id())).stream();
    }
    return event.kind() == EntityKind.DEPLOYMENT ? ofDeployments(view) : Stream.empty();
  }

  /** Returns the needs for the pinned images in a service's current and previous specs. */
  static Stream<ImageNeed> ofServiceImages(SwarmView view, ServiceId id) {
    return view.service(id).filter(_ -> view.supports(Feature.IMAGE_SENDING)).stream()
        .map(Versioned::value)
        .flatMap(it -> Stream.concat(Stream.of(it.spec()), Stream.ofNullable(it.previousSpec())))
        .flatMap(spec -> PinnedImage.ofTask(spec.taskTemplate()).stream())
        .distinct()
        .map(image -> new OfService(id, image));
  }

  private static Stream<ImageNeed> ofDeployments(SwarmView view) {
    Deployments all = view.shared().deployments();
    return all.underWay().keySet().stream()
        .flatMap(
            id ->
                ImageSteps.pending(all.get(id).orElseThrow()).stream()
                    .map(step -> new OfDeployment(id, step)));
  }

  private static Optional<ImageNeed> of(SwarmView view, ServiceId id) {
    return ImageWait.of(view, id)
        .map(
            wait ->
                new OfUpdate(id, view.service(id).orElseThrow().value().revision(), wait.image()));
  }

  private static Optional<ImageNeed> of(SwarmView view, Task task) {
    NodeId node = task.nodeId();
    return node == null
            || TaskState.ASSIGNED.isAfter(task.state())
            || task.state().isAfter(TaskState.PREPARING)
            || !task.isWanted()
            || !view.supports(Feature.IMAGE_SENDING)
        ? Optional.empty()
        : PinnedImage.ofTask(task.spec()).map(image -> new OfTasks(node, image));
  }
}
