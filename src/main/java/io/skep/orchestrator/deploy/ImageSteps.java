package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.ImageStep;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.orchestrator.Forecast;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The deployment steps that copy images without a registry (pinned by image ID) to the nodes that
 * will run them. A rollback does not wait for these steps.
 */
public final class ImageSteps {
  private ImageSteps() {}

  /** Returns the start event with a step for each image, listing the nodes forecast to need it. */
  public static DeploymentStarted addTo(
      DeploymentStarted started, DeploymentForecast.Outcome forecast) {
    Map<PinnedImage, List<NodeId>> nodes = new TreeMap<>();
    for (ServiceStep step : started.changes().services()) {
      // step.to() is the service's target version; null if the step removes or keeps the service.
      Optional.ofNullable(step.to())
          .filter(_ -> !step.stopsService())
          .flatMap(to -> PinnedImage.ofTask(to.spec().taskTemplate()))
          .ifPresent(
              image ->
                  nodes
                      .computeIfAbsent(image, _ -> new ArrayList<>())
                      .addAll(
                          Forecast.Action.startNodes(
                              forecast.taskActions().getOrDefault(step.name(), List.of()))));
    }
    // A service that mounts one of these images needs it on its nodes too.
    for (ServiceStep step : started.changes().services()) {
      nodes.forEach(
          (image, imageNodes) -> {
            if (Stream.ofNullable(step.to())
                .flatMap(to -> ExclusiveResources.mounts(to.spec().taskTemplate()))
                .anyMatch(mount -> mount.isImage() && image.tag().equals(mount.source()))) {
              imageNodes.addAll(
                  Forecast.Action.startNodes(
                      forecast.taskActions().getOrDefault(step.name(), List.of())));
            }
          });
    }
    List<ImageStep> steps =
        nodes.entrySet().stream()
            .map(each -> new ImageStep(each.getKey(), each.getValue()))
            .toList();
    return new DeploymentStarted(
        started.spec(), started.labels(), started.changes().withImages(steps));
  }

  /** Returns the image steps of the rollout that have not finished; none in a rollback. */
  public static List<ImageStep> pending(Deployment deployment) {
    return deployment.hasFailed()
        ? List.of()
        : deployment.changes().images().stream()
            .filter(step -> deployment.finishedStep(step.stepName(), false).isEmpty())
            .toList();
  }
}
