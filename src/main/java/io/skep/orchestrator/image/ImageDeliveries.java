package io.skep.orchestrator.image;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.ImageStep;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.DeploymentId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.image.ImageDelivery.MinCopies;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the nodes to which an image that is in no registry ("pinned") is copied, and on how many
 * nodes it must exist ({@link MinCopies}), for the task, update, service or deployment that needs
 * it.
 */
public final class ImageDeliveries {
  private ImageDeliveries() {}

  /** May be slow, because for an update it predicts the nodes of the new tasks. */
  public static ImageDelivery of(
      ImageNeed need, SwarmView view, Instant now, ForecastBudget budget) {
    PinnedImage image = need.image();
    return switch (need) {
      case ImageNeed.OfTasks tasks ->
          new ImageDelivery(image, List.of(tasks.node()), MinCopies.ONE, List.of());
      case ImageNeed.OfUpdate update ->
          new ImageDelivery(
              image,
              update.imageWait(view).map(wait -> wait.targetNodes(now, budget)).orElse(List.of()),
              MinCopies.ONE,
              List.of());
      case ImageNeed.OfService service ->
          new ImageDelivery(
              image,
              List.of(),
              MinCopies.TWO_IF_POSSIBLE,
              placements(view.service(service.id()).stream().map(it -> it.value().spec())));
      case ImageNeed.OfDeployment(DeploymentId id, ImageStep step) -> {
        Deployment deployment = view.shared().deployments().get(id).orElseThrow();
        yield new ImageDelivery(
            image,
            step.nodes(),
            // allowPending: the deployment continues even if some tasks fit on no node.
            deployment.spec().allowPending() ? MinCopies.TWO_IF_POSSIBLE : MinCopies.TWO,
            placements(
                deployment.changes().services().stream()
                    .flatMap(ServiceStep::specs)
                    .filter(spec -> spec.image().equals(image.reference()))));
      }
    };
  }

  private static List<Placement> placements(Stream<ServiceSpec> specs) {
    return specs
        .flatMap(spec -> Stream.ofNullable(spec.taskTemplate()))
        .flatMap(task -> Stream.ofNullable(task.placement()))
        .toList();
  }
}
