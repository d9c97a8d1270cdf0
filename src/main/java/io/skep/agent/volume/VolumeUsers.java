package io.skep.agent.volume;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The containers on this host's engine that mount cluster volumes. */
record VolumeUsers(Engine engine) {
  /** The default of a service, whose own value is not known here. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /**
   * Returns the answer if a container keeps a volume from being given up.
   *
   * <p>Containers that were never started are removed, as the engine may yet get to a lost request.
   * Those of the holder are stopped if the host has become another node, as nothing else would.
   */
  Optional<AgentAnswer> obstacle(
      AgentQuestion.UnmountVolume asked, NodeId self, Predicate<TaskId> concerned) {
    AgentAnswer obstacle = null;
    for (ContainerView container : of(asked.volume().id(), concerned)) {
      String node = container.labels().getOrDefault(TaskLabels.NODE_ID, "");
      if (!container.started()) {
        engine.remove(container.id());
      } else if (node.equals(self.value())) {
        obstacle = new AgentAnswer.Unable("a container still uses the volume");
      } else if (node.equals(asked.holder().value())) {
        engine.stop(container.id(), GRACE);
      } else {
        obstacle =
            new AgentAnswer.VolumeWork(
                "container %s of an earlier node of this host still uses it; stop that container"
                    .formatted(container.name()));
      }
    }
    return Optional.ofNullable(obstacle);
  }

  private List<ContainerView> of(VolumeId volume, Predicate<TaskId> concerned) {
    return engine.list(Collections.singletonMap(TaskLabels.VOLUMES, null)).stream()
        .filter(each -> each.labels().getOrDefault(TaskLabels.VOLUMES, "").contains(volume.value()))
        .filter(
            each ->
                concerned.test(new TaskId(each.labels().getOrDefault(TaskLabels.TASK_ID, "none"))))
        .flatMap(each -> engine.inspect(each.id()).stream())
        .filter(each -> !each.started() || each.phase() == ContainerView.Phase.RUNNING)
        .toList();
  }
}
