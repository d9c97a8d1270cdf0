package io.skep.agent.container;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.ProjectLabels;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.container.Mount;
import io.skep.protocol.AssignedTask;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the request with which Docker Engine creates a task's container. Blocks. */
record ContainerRequests(Engine engine, PayloadFiles secretFiles, TaskSockets sockets) {
  /** Expands the spec's templates, and creates the API socket, secrets and configs to mount. */
  ContainerRequest build(AssignedTask task) {
    ContainerSpec expanded =
        new TaskImage(engine, task).applyTo(TaskTemplates.expandSpec(task, TaskWork.spec(task)));
    List<Mount> mounts =
        new SlotVolumes(engine)
            .withVolumeNames(
                task,
                sockets.mounts(task, expanded).stream()
                    .map(it -> ProjectLabels.withVolumeLabels(it, task))
                    .toList());
    requireMountable(TaskWork.spec(task), mounts);
    return ContainerRequest.of(
            task,
            expanded.withHostnameEnvMounts(expanded.hostname(), expanded.env(), mounts),
            secretFiles.write(task, expanded, engine::confinement)) // userns-remap, SELinux
        .withOptions(new SharedContainers(engine).optionsWithContainerIds(task));
  }

  /**
   * Throws if the task mounts an image that it would not be allowed to run. A pinned image (one
   * that is copied between nodes) passes if the spec names it without a template, because the
   * managers have then checked the permission.
   */
  private void requireMountable(ContainerSpec spec, @Nullable List<Mount> mounts) {
    List<Mount> unexpanded = Objects.requireNonNullElse(spec.mounts(), List.of());
    for (Mount mount : Objects.requireNonNullElse(mounts, List.<Mount>of())) {
      String source = String.valueOf(mount.source());
      boolean isAuthorized =
          PinnedImage.isTag(ImageName.familiar(source))
              && unexpanded.stream().anyMatch(it -> it.isImage() && source.equals(it.source()));
      if (mount.isImage() && !isAuthorized) {
        var _ =
            engine.runnableImage( // throws if the image must not be used
                PinnedImage.of(source).isPresent() ? source.replaceFirst("@.*", "") : source);
      }
    }
  }
}
