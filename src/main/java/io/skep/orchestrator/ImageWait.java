package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.image.PinnedImage;
import io.skep.model.limit.Limits;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An update or rollback that waits for a pinned image: one that is named by its ID and sent from
 * node to node, because no registry has it. No task is replaced until the update's status says that
 * the nodes have the image. Canaries need not wait, because they start beside the old tasks.
 */
public record ImageWait(SwarmView view, ServiceId id, PinnedImage image, UpdateStatus status) {
  /** Empty unless an open (begun, not completed) update of the service waits for its image. */
  public static Optional<ImageWait> of(SwarmView view, ServiceId id) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    UpdateStatus status = service == null ? null : service.updateStatus();
    return service == null
            || status == null
            || service.hasNoOpenUpdate()
            || service.hasPausedUpdate()
        ? Optional.empty()
        : awaitedImage(view, id, service).map(image -> new ImageWait(view, id, image, status));
  }

  /** Returns the image needed before any task is replaced, even if the update has not begun. */
  static Optional<PinnedImage> awaitedImage(SwarmView view, ServiceId id, Service service) {
    UpdateStatus status = service.updateStatus();
    boolean needsNoWait =
        service.canaries() != null
            || (status != null && (status.hasImageDelivered() || service.hasNoOpenUpdate()));
    return PinnedImage.ofTask(service.spec().taskTemplate())
        .filter(_ -> !needsNoWait && view.supports(Feature.IMAGE_SENDING))
        .filter(
            _ ->
                runnableTasks(view, id)
                    .anyMatch(task -> SpecDrift.isOutdated(view, service, task)));
  }

  private static Stream<Task> runnableTasks(SwarmView view, ServiceId id) {
    return view.tasksOf(id).stream()
        .flatMap(task -> view.task(task).stream())
        .map(Versioned::value)
        .filter(Task::isRunnable);
  }

  /** Simulates the update to predict the nodes of the new tasks. May take a while. */
  public List<NodeId> targetNodes(Instant now, ForecastBudget budget) {
    long[] count = {0};
    return Forecast.Action.startNodes(
        Forecast.ofRollout(
                view, id, now, () -> new TaskId("trial%010d".formatted(++count[0])), budget)
            .actions());
  }

  /** Returns the command that lets the update continue. */
  public PlannedCommand.ToService resumeCommand() {
    return new PlannedCommand.ToService(
        id,
        new ServiceCommand.SetUpdateStatus(
            versionedService().value().revision(), status.withImageDelivered()),
        versionedService().index());
  }

  /** Returns the command that pauses or rolls back the update if the image cannot be delivered. */
  public PlannedCommand.ToService failureCommand(String reason, Instant now, Limits limits) {
    ServiceContext service =
        new ServiceContext(
            view,
            id,
            versionedService(),
            now,
            () -> ServiceContext.DRY_RUN_TASK_ID,
            limits,
            new Plan.Builder());
    UpdateConfig config = versionedService().value().rolloutConfig();
    return new PlannedCommand.ToService(
        id,
        new UpdateTransitions(
                service,
                status,
                config == null ? UpdateConfig.of(0) : config, // Swarm's defaults, no monitor time
                new UpdateTimeout(service))
            .failureCommand(UpdateStatus.MISSING_IMAGE + reason),
        versionedService().index());
  }

  private Versioned<Service> versionedService() {
    return view.service(id).orElseThrow();
  }
}
