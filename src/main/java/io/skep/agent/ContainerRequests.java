package io.skep.agent;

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

/** Turns tasks into the settings of their containers. Blocks. */
record ContainerRequests(Engine engine, PayloadFiles files, TaskSockets sockets) {
  /** Expands the templates, and provides the socket and the files that the container mounts. */
  ContainerRequest of(AssignedTask task) {
    ContainerSpec expanded =
        new KeptImage(engine, task).applied(TaskTemplates.spec(task, TaskWork.spec(task)));
    List<Mount> mounts =
        new SlotVolumes(engine)
            .named(
                task,
                sockets.mounts(task, expanded).stream()
                    .map(it -> ProjectLabels.addTo(it, task))
                    .toList());
    requireMountable(TaskWork.spec(task), mounts);
    return ContainerRequest.of(
            task,
            expanded.expanded(expanded.hostname(), expanded.env(), mounts),
            files.write(task, expanded, engine::confinement))
        .with(new SharedContainers(engine).resolved(task));
  }

  /**
   * Refuses a mount of an image that a task could not run. A pinned image that the spec names
   * without a template passes, as the managers have checked the right to it.
   */
  private void requireMountable(ContainerSpec asked, @Nullable List<Mount> mounts) {
    List<Mount> literal = Objects.requireNonNullElse(asked.mounts(), List.of());
    for (Mount mount : Objects.requireNonNullElse(mounts, List.<Mount>of())) {
      String source = String.valueOf(mount.source());
      boolean isJudged =
          PinnedImage.isTag(ImageName.familiar(source))
              && literal.stream().anyMatch(it -> it.isImage() && source.equals(it.source()));
      if (mount.isImage() && !isJudged) {
        var _ =
            engine.runnable(
                PinnedImage.of(source).isPresent() ? source.replaceFirst("@.*", "") : source);
      }
    }
  }
}
