package io.skep.agent.container;

import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.protocol.AssignedTask;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses a task's image according to its {@link PullPolicy}. Unless the policy is ALWAYS, the task
 * gets the same (sticky) image as its service's previous containers on this node, because anybody
 * may have moved the tag since. TAKEN_OVER is the policy of a service that has replaced the
 * containers of a Docker Compose project. All methods block.
 */
public record TaskImage(Engine engine, AssignedTask task) {
  /** Whether the image must be pulled. A restart of the service never pulls a newer image. */
  boolean needsPull() {
    return switch (policy()) {
      case ALWAYS ->
          isRestart()
              ? !engine.hasImage(specImage())
              : ImagePuller.mayNeedPull(engine, specImage());
      case MISSING, TAKEN_OVER -> !engine.hasImage(stickyImage());
      case NEVER -> false;
    };
  }

  /**
   * Returns the tag to pull as well when a service first runs {@code TAG@DIGEST} on this node. A
   * pull by digest leaves the tag on the old image, to which a stack would revert if it were
   * removed and deployed again.
   */
  public Optional<String> extraTagToPull() {
    return (policy() == PullPolicy.MISSING || policy() == PullPolicy.TAKEN_OVER)
            && specImage().matches(".*:[^/@]+@.*")
            && previousImage().isEmpty()
        ? Optional.of(specImage().substring(0, specImage().indexOf('@')))
        : Optional.empty();
  }

  /** Returns the spec with the chosen image, and a label that lets later tasks reuse that image. */
  ContainerSpec applyTo(ContainerSpec spec) {
    String runnable = engine.runnableImage(specImage()); // differs for an image pinned by ID
    return policy() == PullPolicy.ALWAYS || !runnable.equals(specImage())
        ? spec.withImage(runnable)
        : spec.withImage(stickyImage()).withLabel(TaskLabels.KEPT_IMAGE, labelValue());
  }

  /** Returns the image that the task gets, which may differ from what its tag points to. */
  String image() {
    return policy() == PullPolicy.ALWAYS ? specImage() : stickyImage();
  }

  private String stickyImage() {
    return specImage().contains("@")
        ? specImage()
        : previousImage().or(this::composeImage).orElse(specImage());
  }

  /** Returns the replaced Compose container's image if its tag has moved, so it is listed by ID. */
  private Optional<String> composeImage() {
    if (policy() != PullPolicy.TAKEN_OVER || task.spec().forceUpdate() > 0) {
      return Optional.empty();
    }
    return engine
        .list(
            Map.of(
                ComposeLabels.PROJECT,
                task.serviceLabels().getOrDefault(ServiceSpec.STACK_LABEL, ""),
                ComposeLabels.SERVICE,
                ComposeService.keyInFile(task.serviceName(), task.serviceLabels(), task.spec())
                    .orElse(""),
                ComposeLabels.ONE_OFF,
                "False"))
        .stream()
        .filter(old -> old.image().startsWith("sha256:"))
        .filter(old -> engine.inspect(old.id()).filter(it -> isSpecImage(it.image())).isPresent())
        .map(ContainerSummary::image)
        .filter(engine::hasImage)
        .findFirst();
  }

  private boolean isSpecImage(String image) {
    return Stream.of(image, image + ":latest")
        .map(ImageName::familiar)
        .anyMatch(specImage()::equals);
  }

  /**
   * Returns the image of a previous container of the service. A restart raises the forced-update
   * counter but keeps the image, so it ignores that counter.
   */
  private Optional<String> previousImage() {
    return engine.list(Map.of(TaskLabels.SERVICE_ID, task.serviceId().value())).stream()
        .filter(
            each ->
                isRestart()
                    ? each.label(TaskLabels.KEPT_IMAGE).startsWith(specImage() + " ")
                    : each.label(TaskLabels.KEPT_IMAGE).equals(labelValue()))
        .map(ContainerSummary::image)
        .filter(engine::hasImage)
        .findFirst();
  }

  /** Includes the forced-update counter, so that a forced update picks up a locally built image. */
  private String labelValue() {
    return specImage() + " " + task.spec().forceUpdate();
  }

  private boolean isRestart() {
    return RestartLabel.marksRestart(task.serviceLabels(), task.spec());
  }

  private PullPolicy policy() {
    return PullPolicy.of(task.spec())
        .filter(_ -> task.dependencies().options()) // whether the leader allows the policy's label
        .orElse(PullPolicy.ALWAYS);
  }

  private String specImage() {
    return TaskWork.image(task);
  }
}
